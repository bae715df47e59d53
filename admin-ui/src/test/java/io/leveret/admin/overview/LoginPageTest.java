package io.leveret.admin.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.WithoutBrowserTest;
import java.net.http.HttpResponse;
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
        "non,pw,non has none of the tags"
    })
    void aRefusedLoginDoesNotRevealWhetherTheNameExists(String user, String password, String sentence)
            throws Exception {
        assertThat(logIn(user, password).headers().firstValue("location"))
                .hasValueSatisfying(to -> assertThat(to).contains("/login"));
        assertThat(get("/login").body()).contains(sentence);
    }
}
