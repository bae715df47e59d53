package io.leveret.admin.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.WithoutBrowserTest;
import jakarta.servlet.http.HttpSessionEvent;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpSession;

/** Who may make the admin read a large body, and how many it reads at a time. */
class LargeBodiesTest extends WithoutBrowserTest {
    private static final int MIB = 1 << 20;
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String UPLOAD = "multipart/form-data; boundary=b";
    private static final String LARGE = "Content-Length: 19000000";

    /** The body never comes, so an admin that reads it does not answer. */
    @ParameterizedTest
    @CsvSource({
        "/login," + FORM + "," + LARGE + ",413",
        "/login," + FORM + ",Transfer-Encoding: chunked,411",
        "/login," + UPLOAD + "," + LARGE + ",413",
        "/definitions," + UPLOAD + "," + LARGE + ",413",
        "/nosuch," + FORM + "," + LARGE + ",413",
        "/api/definitions," + FORM + "," + LARGE + ",401",
        "/api/definitions," + UPLOAD + "," + LARGE + ",401",
        "/api/definitions/a/b," + UPLOAD + "," + LARGE + ",404",
        "/api/overview," + FORM + "," + LARGE + ",405",
        "/api," + FORM + "," + LARGE + ",405",
        "/metrics," + FORM + "," + LARGE + ",405",
        "/actuator/health," + FORM + "," + LARGE + ",405",
        "/actuator/nosuch," + UPLOAD + "," + LARGE + ",404",
    })
    void noLargeBodyIsReadWithoutALogin(String path, String type, String length, int status) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(45_000);
            String request =
                    "POST %s HTTP/1.1\r\nHost: x\r\nContent-Type: %s\r\n%s\r\n\r\n".formatted(path, type, length);
            socket.getOutputStream().write(request.getBytes(US_ASCII));

            assertThat(new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine())
                    .startsWith("HTTP/1.1 " + status);
        }
    }

    @Test
    void aUserMaySendALargeFormAlsoToAnotherAdmin() throws Exception {
        PageClient guest = PageClient.loggedIn(port, "guest");
        String form = "name=large&description=" + "x".repeat(2 * RequestBodyLimiter.SMALL_BODY_BYTES);

        assertThat(guest.post("/vhosts", form).statusCode()).isEqualTo(302);
        guest.meetAnotherAdmin();
        assertThat(guest.post("/vhosts", form).statusCode()).isEqualTo(302);
        assertThat(NODE.changes()).hasSize(2);
    }

    @Test
    void largeBodiesTakeTurnsAndSmallOnesNeverWait() {
        RequestBodyLimiter memory = new RequestBodyLimiter(256 * MIB, Duration.ZERO);
        try (RequestBodyLimiter.Reservation first = memory.newReservation()) {
            first.reserve(19 * MIB);

            memory.newReservation().reserve(RequestBodyLimiter.SMALL_BODY_BYTES);
            assertThatThrownBy(() -> memory.newReservation().reserve(MIB))
                    .hasMessageContaining("too many large requests");
        }
        assertThatThrownBy(() -> memory.newReservation().reserve(40 * MIB)).hasMessageContaining("a heap of 320 MiB");
        memory.newReservation().reserve(19 * MIB);
    }

    @Test
    void theOldestSessionMakesRoom() {
        SessionLimiter limit = new SessionLimiter(2);
        List<MockHttpSession> sessions = List.of(new MockHttpSession(), new MockHttpSession(), new MockHttpSession());

        sessions.forEach(each -> limit.sessionCreated(new HttpSessionEvent(each)));

        assertThat(sessions).map(MockHttpSession::isInvalid).containsExactly(true, false, false);
    }
}
