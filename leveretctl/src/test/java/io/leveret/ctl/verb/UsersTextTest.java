package io.leveret.ctl.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** User input is treated as plain text, and passwords are not disclosed. */
class UsersTextTest extends CtlTest {
    private void policyIsNamed(String json) {
        answers.put("GET /policies/%2F", "200 [{\"name\":\"" + json + "\",\"priority\":-1,\"definition\":{}}]");
    }

    @Test
    void aNameCannotCommandTheTerminalOrAddARow() {
        policyIsNamed("a\\u001b[2J\\n\\tb");
        for (String table : List.of("table", "pretty_table")) {
            assertThat(run("list_policies", "--formatter", table).out()).contains("a\\033[2J\\012\\011b");
        }
        assertThat(run("list_policies", "--formatter", "csv").out()).contains("\"a\\033[2J\n\tb\"");
        assertThat(run("list_policies", "--formatter", "json").out()).containsIgnoringCase("a\\u001b[2J\\n\\tb");
    }

    @Test
    void aNameCannotAddALineToASentenceOrAnError() {
        answers.put(
                "GET /health/checks/node-is-quorum-critical",
                "503 {\"status\":\"failed\",\"queues\":[{\"name\":\"a\\u001b[1m\\u009b\",\"vhost\":\"b\\nc\"}]}");
        assertThat(run("check_if_node_is_quorum_critical").err())
                .startsWith("queue 'a\\033[1m\\u009b' in vhost 'b\\012c' will")
                .hasLineCount(1);

        Run missing = run("purge_queue", "--vhost=a\tb", "c\nd");
        assertThat(missing.out()).isEqualTo("Purging queue 'c\\012d' in vhost 'a\\011b' ...\n");
        assertThat(missing.err()).contains("queue 'c\\012d' not found");
        assertThat(run("list_users", "\033[2J").err() + run("\033[2J").err()).doesNotContain("\033");
    }

    @Test
    void aNameLeavesTheLayoutOfATableAlone() {
        policyIsNamed("\\t");
        assertThat(run("list_policies", "-s").out()).startsWith("\t\\011\t");
    }

    @Test
    void aNameIsNoFormulaInCsv() {
        policyIsNamed("=1+1");
        assertThat(run("list_policies", "--formatter", "csv").out()).contains("\"'=1+1\"", "\"-1\"");
    }

    @Test
    void theCookieOnTheCommandLineReplacesTheConfiguredSecret() {
        policyIsNamed("p");
        assertThat(run("list_policies", "--erlang-cookie", "clover").status()).isZero();
        assertThat(run("list_policies", "--erlang-cookie", "hay").err()).contains("another secret");
    }
}
