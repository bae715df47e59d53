package io.leveret.admin.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.control.AuthenticatedUser;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a change to a user affects its sessions, whichever admin or node made the change. */
class SessionsTest extends AdminTest {
    private static final String RIGHTS = "/users/guest/rights";

    private PageClient guest;

    @BeforeEach
    void logIn() throws Exception {
        guest = PageClient.loggedIn(port, "guest");
    }

    private static void becomes(List<String> tags, List<String> vhosts, String stamp) {
        NODE.shows(RIGHTS, new AuthenticatedUser("guest", tags, vhosts, stamp, null));
    }

    @Test
    void theSessionOfADeletedUserEnds() throws Exception {
        NODE.on("GET " + RIGHTS, request -> FakeNode.refused(404, "Object Not Found", "Not Found"));
        NODE.forget();
        assertThat(guest.post("/users", "do=save&name=mine&password=x&tag=administrator")
                        .headers()
                        .firstValue("location"))
                .hasValueSatisfying(to -> assertThat(to).endsWith("/login?ended"));
        assertThat(NODE.received()).isEmpty();
        assertThat(guest.get("/definitions/export").headers().firstValue("location"))
                .hasValueSatisfying(to -> assertThat(to).endsWith("/login"));
        assertThat(guest.get("/login?ended").body()).contains("Please log in again");
        assertThat(NODE.changes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/users", "/queues", "/definitions/export"})
    void anotherPasswordOrOtherTagsEndASession(String page) throws Exception {
        becomes(List.of("administrator"), List.of("/"), "2");
        assertThat(guest.get(page).headers().firstValue("location"))
                .hasValueSatisfying(to -> assertThat(to).endsWith("/login?ended"));
        becomes(List.of("administrator"), List.of("/"), "1");
        assertThat(guest.get(page).statusCode()).as("the session is over").isEqualTo(302);
    }

    @Test
    void permissionsCountFromTheNextRequestOn() throws Exception {
        becomes(List.of("management"), List.of("/"), "1");
        assertThat(guest.get("/queues/%2F/plain").statusCode()).isEqualTo(200);
        becomes(List.of("management"), List.of(), "1");
        assertThat(guest.get("/queues/%2F/plain").statusCode()).isEqualTo(403);
        becomes(List.of("management"), List.of("/"), "1");
        assertThat(guest.get("/queues/%2F/plain").statusCode()).isEqualTo(200);
    }

    @Test
    void aSessionOutlivesATimeWithoutAnyNode() throws Exception {
        NODE.on("GET " + RIGHTS, request -> FakeNode.refused(503, "unavailable", "the node starts"));
        assertThat(guest.get("/queues").statusCode()).isEqualTo(503);
        becomes(List.of("administrator"), List.of("/"), "1");
        assertThat(guest.get("/queues").statusCode()).isEqualTo(200);
    }

    @Test
    void aLoginAndItsFormsHoldAtAnotherAdmin() throws Exception {
        guest.meetAnotherAdmin();
        assertThat(guest.get("/queues").statusCode()).isEqualTo(200);
        guest.meetAnotherAdmin();
        guest.post("/vhosts", "name=elsewhere");
        assertThat(NODE.changes()).isNotEmpty();
    }

    @Test
    void anotherAdminRefusesALoginWithAnOldPassword() throws Exception {
        becomes(List.of("administrator"), List.of("/"), "2");
        guest.meetAnotherAdmin();
        assertThat(guest.get("/queues").statusCode()).isEqualTo(302);
    }

    @Test
    void anotherAdminAcceptsTheLoginAsSoonAsANodeAnswers() throws Exception {
        NODE.on("GET " + RIGHTS, request -> FakeNode.refused(503, "unavailable", "the node starts"));
        guest.meetAnotherAdmin();
        assertThat(guest.get("/queues").statusCode()).isEqualTo(302);
        becomes(List.of("administrator"), List.of("/"), "1");
        assertThat(guest.get("/queues").statusCode()).isEqualTo(200);
    }

    @Test
    void aLogoutHoldsAtAnotherAdmin() throws Exception {
        guest.meetAnotherAdmin();
        guest.post("/logout", "");

        // The admin that has the session would still accept its cookie.
        assertThat(guest.cookies()).noneMatch(cookie -> cookie.getName().equals("leveret"));
        assertThat(guest.get("/queues").statusCode()).isEqualTo(302);
    }
}
