package io.leveret.admin.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.WithoutBrowserTest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the login. */
class LoginPageTest extends WithoutBrowserTest {
    @Test
    void theLoginLeadsToTheRequestedPage() throws Exception {
        HttpResponse<String> wanted = get("/queues?safety=one_copy");
        assertThat(wanted.statusCode()).isEqualTo(302);
        assertThat(wanted.headers().firstValue("location"))
                .hasValueSatisfying(to -> assertThat(to).endsWith("/login"));
        HttpResponse<String> in = logIn("guest", "pw");
        assertThat(in.headers().firstValue("location"))
                .hasValueSatisfying(to -> assertThat(to).contains("/queues?safety=one_copy"));
        assertThat(get("/queues?safety=one_copy").body()).contains(">plain<").doesNotContain(">orders.new<");
    }

    @ParameterizedTest
    @CsvSource({
        "guest,wrong,The user name or the password is wrong.",
        "nosuch,pw,The user name or the password is wrong.",
        "non,pw,This user has none of the tags"
    })
    void aRefusedLoginDoesNotRevealWhetherTheNameExists(String user, String password, String sentence)
            throws Exception {
        assertThat(page(logIn(user, password))).contains(sentence);
    }

    @Test
    void thereIsNoSessionBeforeALogin() throws Exception {
        for (HttpResponse<String> answer :
                List.of(get("/queues"), get("/login"), logIn("guest", "wrong"), post("/queues", Map.of()))) {
            assertThat(answer.headers().allValues("set-cookie")).noneMatch(each -> each.startsWith("leveret="));
        }
    }
}
