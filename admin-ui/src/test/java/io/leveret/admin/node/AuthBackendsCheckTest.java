package io.leveret.admin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.view.AuthBackendView;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuthBackendsCheckTest extends WithoutBrowserTest {
    private static final AuthBackendView WORKING = new AuthBackendView("a", "ldap", null);

    private String check(String query) throws Exception {
        HttpResponse<String> answer = send(HttpRequest.newBuilder(uri("/api/health/checks/auth-backends" + query))
                .header("Authorization", "Bearer token:mgt")
                .build());
        return answer.statusCode() + " " + answer.body();
    }

    @Test
    void itFailsForAnyBackendOrNodeThatDoesNotAnswer() throws Exception {
        NODE.shows("/auth-backends", List.of(WORKING));
        assertThat(check("")).startsWith("200 {\"status\":\"ok\"");

        NODE.shows(
                "/auth-backends",
                List.of(
                        WORKING,
                        new AuthBackendView("b", "ldap", "timeout"),
                        new AuthBackendView("c", null, "silent")));
        assertThat(check("")).startsWith("503 {\"status\":\"failed\",\"reason\":\"ldap on b: timeout; c: silent\"");
    }

    @Test
    void anOlderNodeHasNoBackendsButCannotSpeakForTheOthers() throws Exception {
        NODE.off("GET /auth-backends");
        NODE.shows("/node/process/members", Map.of("self", Map.of("name", "a")));
        assertThat(check("")).startsWith("503").contains("earlier release");
        assertThat(check("?node=a")).isEqualTo("200 {\"status\":\"ok\",\"backends\":[]}");

        NODE.shows("/node/auth-backends", List.of(new AuthBackendView("a", "http", "HTTP 500")));
        assertThat(check("?node=a")).startsWith("503").contains("http on a: HTTP 500");
    }
}
