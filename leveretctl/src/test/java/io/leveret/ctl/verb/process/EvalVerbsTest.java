package io.leveret.ctl.verb.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvalVerbsTest extends CtlTest {
    private static final String LOGIN = "POST /authenticate?by=operator&with=password";

    private Run checkLikePuppet(String password) {
        return run(
                "eval",
                "rabbit_access_control:check_user_pass_login(list_to_binary(\"ann\"), list_to_binary(\"" + password
                        + "\")).");
    }

    @Test
    void onlyAWrongPasswordIsRefused() {
        answers.put(LOGIN, "200 {\"name\":\"ann\",\"tags\":[\"monitoring\",\"Ops\"]}");
        assertThat(checkLikePuppet("right"))
                .isEqualTo(new Run(
                        0, "{ok,{user,<<\"ann\">>,[monitoring,'Ops'],[{rabbit_auth_backend_internal,none}]}}\n", ""));

        answers.put(LOGIN, "200 {\"tags\":[],\"external\":{\"backend\":\"http+ldap\"}}");
        assertThat(checkLikePuppet("right").out()).contains("{rabbit_auth_backend_ldap,none}");

        answers.put(LOGIN, "401 {\"error\":\"not_authorised\"}");
        assertThat(checkLikePuppet("wrong"))
                .isEqualTo(
                        new Run(0, "{refused,<<\"ann\">>,\"user '~ts' - invalid credentials\",[<<\"ann\">>]}\n", ""));

        answers.put(LOGIN, "503 {\"reason\":\"too many failed logins\"}");
        assertThat(checkLikePuppet("right")).isEqualTo(new Run(69, "", "Error:\ntoo many failed logins\n"));
    }

    @Test
    void aPasswordIsReadAsAnErlangStringAndNeverPrinted() {
        checkLikePuppet("a b$1\\\"),\\\\\\s\\101\\x42\\x{43}é");
        assertThat(requests).singleElement().asString().contains("\"password\":\"a b$1\\\"),\\\\ ABCé\"");

        Run broken = checkLikePuppet("top\"secret");
        assertThat(broken.status()).isEqualTo(69);
        assertThat(broken.err()).doesNotContain("top", "secret");

        Run misused = run("eval", "--bad", "f(\"hunter2\").");
        assertThat(misused.status()).isEqualTo(64);
        assertThat(misused.err()).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "node(). | rabbit1@localhost",
                "nodes(). | ['b@mq-2']",
                "rabbit_mnesia:cluster_nodes( all ). | [rabbit1@localhost,'b@mq-2',c@mq3]",
                "mnesia:system_info(running_db_nodes). | [rabbit1@localhost,'b@mq-2']",
                "rabbit_nodes:all_running(). | [rabbit1@localhost,'b@mq-2']",
                "rabbit_nodes:reached_target_cluster_size(). | false",
                "rabbit_mnesia:is_clustered(). | true",
                "rabbit_node_monitor:partitions(). | [c@mq3]",
                "rabbit_nodes:is_running(node(), rabbit). | false"
            })
    void theAnswersComeFromTheNode(String expression, String answer) {
        answers.put("GET /node/process", "200 {\"state\":\"paused\"}");
        answers.put("GET /health/checks/reached-target-cluster-size", "503 {\"status\":\"failed\"}");
        answers.put("GET /nodes", """
                200 [{"name":"rabbit1@localhost","running":true,"partitions":["c@mq3"]},
                     {"name":"b@mq-2","running":true},{"name":"c@mq3","running":false}]""");
        assertThat(run("eval", expression)).isEqualTo(new Run(0, answer + "\n", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "rabbit_federation_status:status(). | 'rabbitmqctl federation_status'",
                "rabbit_amqqueue:delete(Q, false, false). | 'rabbitmqctl delete_queue'",
                "application:set_env(rabbit, consumer_timeout, 1). | rabbitmq.conf",
                "node(), halt(). | 'rabbitmqctl help'"
            })
    void anyOtherExpressionGetsTheCommandToUse(String expression, String advice) {
        Run run = run("eval", expression);
        assertThat(run.status()).isEqualTo(69);
        assertThat(run.err()).contains(advice);
        assertThat(requests).isEmpty();
    }
}
