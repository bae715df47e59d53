package io.leveret.ctl.verb.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class AuthBackendVerbsTest extends CtlTest {
    private static final String EXPLAIN = "POST /explain-login";

    private static final String ACCEPTED = """
            {"node":"n","steps":[{"backend":"internal","role":"authentication","outcome":"refused","notes":["no such user"]},\
            {"backend":"oauth2","role":"authentication","outcome":"accepted","notes":["used a.tag:management","dropped b\\nTags: x"]}],\
            "user":{"name":"ann","backend":"oauth2","tags":["management"],"expires_at":1800000000500,\
            "access":[{"subject":"vhost '/'","outcome":"allowed","notes":["read:%2F/*"]}]}}""";

    private Run explain(String input, String... arguments) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        try {
            return run(
                    ("explain_login -q " + String.join(" ", arguments)).strip().split(" "));
        } finally {
            System.setIn(before);
        }
    }

    private static String notAccepted(String outcome) {
        return "200 {\"steps\":[{\"backend\":\"ldap\",\"role\":\"authentication\",\"outcome\":\"" + outcome
                + "\",\"notes\":[\"why\"]}],\"user\":null}";
    }

    @Test
    void aLoginIsExplainedWithoutItsSecret() {
        answers.put(EXPLAIN, "200 " + ACCEPTED);

        assertThat(explain("sésame \r\nnext line")).isEqualTo(new Run(0, """
                internal (authentication): refused
                  no such user
                oauth2 (authentication): accepted
                  used a.tag:management
                  dropped b\\012Tags: x

                User: ann
                Backend: oauth2
                Tags: management
                Expires: 2027-01-15T08:00:00Z

                vhost '/': allowed
                  read:%2F/*
                """, ""));
        assertThat(requests)
                .endsWith(EXPLAIN + " {\"username\":\"\",\"password\":\"sésame \",\"peer_host\":\"127.0.0.1\"}");
        assertThat(explain("s", "--formatter", "json")).isEqualTo(new Run(0, ACCEPTED + "\n", ""));
    }

    @Test
    void aRefusalAndAnOutageHaveTheirOwnExitCodes() {
        answers.put(EXPLAIN, notAccepted("refused"));
        assertThat(explain("pw\n", "ann"))
                .isEqualTo(new Run(65, "ldap (authentication): refused\n  why\n", "Error:\nThe login is refused\n"));

        answers.put(EXPLAIN, notAccepted("unavailable"));
        assertThat(explain("pw\n", "ann").status()).isEqualTo(69);

        answers.put(EXPLAIN, "200 " + ACCEPTED.replace("allowed", "unavailable"));
        assertThat(explain("pw\n", "ann").status()).isEqualTo(69);
    }

    @Test
    void anObjectIsLookedForInTheDefaultVhost() {
        answers.put(EXPLAIN + "?vhost=%2F&exchange=a%26b&routing-key=k", "200 " + ACCEPTED);
        answers.put(EXPLAIN + "?vhost=v&queue=q", "200 " + ACCEPTED);

        assertThat(explain("pw", "ann", "--exchange", "a&b", "--routing-key", "k")
                        .status())
                .isZero();
        assertThat(explain("pw", "ann", "-p", "v", "--queue", "q").status()).isZero();
    }

    @Test
    void wrongInputIsNotSent() {
        assertThat(explain("", "ann").err()).contains("Standard input is empty");
        assertThat(explain("x".repeat(40_000), "ann").err()).contains("limit of 32768 bytes");
        assertThat(explain("pw", "--routing-key", "k").err()).contains("needs --exchange");
        assertThat(explain("pw", "ann", "sesame").status()).isEqualTo(64);
        assertThat(requests).noneMatch(each -> each.startsWith("POST"));
    }

    @Test
    void authenticateUserAsksTheWholeChain() {
        String login = "POST /authenticate?by=operator&with=password";
        answers.put(login, "200 {}");
        assertThat(run("-q", "authenticate_user", "ann", "pw").status()).isZero();

        answers.put(login, "502 {\"error\":\"auth_backend_unavailable\",\"reason\":\"ldap is down\"}");
        assertThat(run("-q", "authenticate_user", "ann", "pw")).isEqualTo(new Run(69, "", "Error:\nldap is down\n"));
    }

    @Test
    void theCheckFailsForABackendOrANodeThatDoesNotAnswer() {
        String working = "{\"node\":\"a\",\"backend\":\"ldap\",\"fault\":null}";
        answers.put("GET /node/auth-backends", "200 [" + working + "]");
        answers.put("GET /auth-backends", "200 [" + working + ",{\"node\":\"b\",\"fault\":\"no answer\"}]");

        assertThat(run("-q", "check_auth_backends")).isEqualTo(new Run(0, "ldap on a: ok\n", ""));
        assertThat(run("-q", "check_auth_backends", "--all-nodes"))
                .isEqualTo(new Run(69, "", "Error:\nldap on a: ok\nb: no answer\n"));
        assertThat(run("check_auth_backends", "--all-nodes", "--formatter", "json")
                        .err())
                .contains("\"result\":\"error\"", "\"fault\":\"no answer\"");
    }
}
