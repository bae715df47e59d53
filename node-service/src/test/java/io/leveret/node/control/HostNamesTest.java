package io.leveret.node.control;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.HttpTransport;
import io.leveret.node.control.http.ControlServer;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Containers have host names that the standards for URIs and HTTP exclude. */
class HostNamesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ControlServer SERVER = new ControlServer(
            new InetSocketAddress("127.0.0.1", 0),
            new HttpServlet() {
                @Override
                protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
                    response.getWriter().print(request.getRequestURL());
                }
            },
            () -> true);

    @AfterAll
    static void stop() {
        SERVER.close();
    }

    @ParameterizedTest
    @CsvSource({
        "my_rabbit:15681, http://my_rabbit:15681/control/x",
        "node1.shop_cluster, http://node1.shop_cluster/control/x",
        "[::1]:7, http://[::1]:7/control/x",
        "my_rabbit:x, HTTP/1.1 400",
        "my_rabbit/x, HTTP/1.1 400"
    })
    void aServerAnswersUnderEachName(String host, String answer) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", SERVER.port())) {
            String request = "GET /control/x HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .contains(answer);
        }
    }

    /** Like a name with an underscore, 127.1 is no host for a URI. It needs no DNS. */
    @Test
    void aClientReachesAHostThatAUriRefuses() throws IOException {
        HttpTransport transport = new HttpTransport(PATIENCE);
        ControlRequest request =
                ControlRequest.of("127.1:" + SERVER.port(), "GET", "/control/%2F?a=b", new byte[0], PATIENCE);

        assertThat(transport.send(request).body()).asString(US_ASCII).endsWith("/control/%2F");
        assertThat(transport.sendAsync(request).join().uri()).isEqualTo(request.uri());
    }
}
