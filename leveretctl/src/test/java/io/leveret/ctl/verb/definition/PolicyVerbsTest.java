package io.leveret.ctl.verb.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the commands for policies. */
class PolicyVerbsTest extends CtlTest {
    private static final String EFFECTS = """
            {"vhost":"/","behaviour":"drops_oldest","severity":"message_loss","risky":true,"count":12,"names":["a","b"],
             "sentence":"12 queues will drop their oldest messages"},
            {"vhost":"/","behaviour":"policy_not_applied","severity":"ineffective","risky":false,"count":1,"names":["p"],
             "sentence":"Policy 'p' applies to none of 3 queues"},
            {"vhost":"/","behaviour":"moves_leader","severity":"info","risky":false,"count":1,"names":["q"],
             "sentence":"The leader of 'q' moves"}""";
    private static final String WARNINGS = """
            Warning: Loses messages: 12 queues will drop their oldest messages. (a, b and 10 more)
            Warning: Does not apply: Policy 'p' applies to none of 3 queues.
            """;

    @BeforeEach
    void previewNoEffects() {
        answers.put("POST /policies/preview", "200 {\"changes\":[]}");
    }

    @Test
    void setPolicyPrintsAMessage() {
        answers.put("PUT /policies/%2F/p_queues", "201");
        Run run = run(
                "-n",
                "rabbit1@localhost",
                "set_policy",
                "--priority",
                "-5",
                "--apply-to",
                "queues",
                "p_queues",
                "^pq",
                "{\"ha-mode\":\"all\"}");
        assertThat(run)
                .isEqualTo(new Run(
                        0,
                        "Setting policy \"p_queues\" for pattern \"^pq\" to \"{\"ha-mode\":\"all\"}\" with priority \"-5\""
                                + " for vhost \"/\" ...\n",
                        ""));
        assertThat(requests)
                .contains("PUT /policies/%2F/p_queues {\"pattern\":\"^pq\",\"definition\":{\"ha-mode\":\"all\"},"
                        + "\"priority\":-5,\"apply-to\":\"queues\"}");
        assertThat(run("set_policy", "-q", "p_queues", "^pq", "{\"ha-mode\":\"all\"}")
                        .out())
                .isEmpty();
    }

    @Test
    void aKeyOrComponentWithoutEffectIsNamed() {
        answers.put("PUT /policies/%2F/p", "201");
        answers.put("PUT /parameters/exchange-delete-in-progress/%2F/x", "201");
        Run policy = run("set_policy", "p", ".*", "{\"delayed-retry-min\":5}");
        Run parameter = run("set_parameter", "exchange-delete-in-progress", "x", "true");
        assertThat(policy.err()).startsWith("Warning: delayed-retry-min has no effect");
        assertThat(parameter.err()).startsWith("Warning: exchange-delete-in-progress has no effect");
    }

    @Test
    void aKeyThatTheNodeReportsAsIneffectiveIsNamedOnce() {
        answers.put("PUT /policies/%2F/p", "201");
        answers.put("POST /policies/preview", """
                200 {"changes":[{"vhost":"/","behaviour":"key_without_effect","severity":"ineffective","risky":false,
                "count":1,"names":["p"],"sentence":"Policy 'p' sets delayed-retry-min without effect"}]}""");

        assertThat(run("set_policy", "p", ".*", "{\"delayed-retry-min\":5}").err())
                .containsOnlyOnce("delayed-retry-min");
    }

    @Test
    void aNodeThatDoesNotExistIsNamed() {
        answers.put("PUT /policies/%2F/p", "201");
        answers.put("GET /nodes", "200 [{\"name\":\"a@h\"}]");

        assertThat(run("set_policy", "p", ".*", "{\"ha-mode\":\"nodes\",\"ha-params\":[\"a@h\",\"b@h\"]}")
                        .out())
                .endsWith("...\nWarning: this cluster has no node b@h. It has a@h\n");
    }

    @Test
    void aDryRunOnlyAsksForAPreview() {
        String preview = "200 {\"matched\":3,\"applied\":0,\"mirrors_dropped\":1,\"winning_priority\":2,"
                + "\"changes\":[" + EFFECTS + "],"
                + "\"queues\":[{\"name\":\"q\",\"before\":[\"a\",\"b\"],\"after\":[\"a\"]}]}";
        answers.put("POST /policies/preview", preview);
        answers.put("GET /operator-policies/%2F/p/deletion", preview);
        String printed = """
                Dry run: nothing was changed.
                Queues that match: 3
                Queues that the policy applies to: 0
                Mirrors that would be dropped: 1
                Loses messages: 12 queues will drop their oldest messages. (a, b and 10 more)
                Does not apply: Policy 'p' applies to none of 3 queues.
                Information: The leader of 'q' moves.
                With --priority 2, it would apply to all queues that it matches, but displace their policy unless it inherits. Check that with --dry-run.
                q: [a, b] -> [a]
                """;

        assertThat(run("set_policy", "--dry-run", "p", "^q", "{}")).isEqualTo(new Run(0, printed, ""));
        assertThat(run("clear_operator_policy", "--dry-run", "p")).isEqualTo(new Run(0, printed, ""));

        assertThat(requests)
                .noneMatch(each -> each.startsWith("PUT") || each.startsWith("DELETE"))
                .anyMatch(each -> each.endsWith("\"vhost\":\"/\",\"name\":\"p\"}"));
    }

    @Test
    void refusedPoliciesHaveTheExitCodesOfRabbitMq() {
        answers.put(
                "PUT /policies/%2F/bad",
                "400 {\"error\":\"bad_request\",\"reason\":\"Validation failed\\n\\nno policy provided\\n\"}");
        Run empty = run("set_policy", "bad", "^bad", "{}");
        assertThat(empty.status()).isEqualTo(69);
        assertThat(empty.err()).isEqualTo("Error:\nValidation failed\n\nno policy provided\n\n");
        Run json = run("set_policy", "bad", "^bad", "{");
        assertThat(json.status()).isEqualTo(69);
        assertThat(json.err())
                .isEqualTo("Error:\nJSON decoding error. Reason: line 1, column 2: unexpected end of the text, "
                        + "expected a name in quotes or '}'\n");
        Run vhost = run("set_policy", "-p", "nosuchvhost", "bad", "^bad", "{\"ha-mode\":\"all\"}");
        assertThat(vhost.status()).isEqualTo(65);
        assertThat(vhost.err()).isEqualTo("Virtual host 'nosuchvhost' does not exist\n");
        Run missing = run("clear_policy", "nosuch");
        assertThat(missing.status()).isEqualTo(69);
        assertThat(missing.err()).isEqualTo("Error:\nParameter does not exist\n");
    }

    @Test
    void policiesAreListedInEveryFormat() {
        answers.put(
                "GET /policies/%2F",
                "200 [{\"vhost\":\"/\",\"name\":\"m\",\"pattern\":\"^\",\"apply-to\":\"all\",\"definition\":"
                        + "{\"ha-sync-mode\":\"automatic\",\"ha-mode\":\"all\"},\"priority\":0}]");
        String row = "/\tm\t^\tall\t{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}\t0\n";
        String header = "vhost\tname\tpattern\tapply-to\tdefinition\tpriority\n";
        assertThat(run("list_policies").out()).isEqualTo("Listing policies for vhost \"/\" ...\n" + header + row);
        assertThat(run("list_policies", "-q").out()).isEqualTo(header + row);
        assertThat(run("list_policies", "-s").out()).isEqualTo(row);
        assertThat(run("list_policies", "--formatter", "json").out())
                .isEqualTo(
                        "[\n{\"vhost\":\"/\",\"name\":\"m\",\"pattern\":\"^\",\"apply-to\":\"all\",\"definition\":"
                                + "\"{\\\"ha-mode\\\":\\\"all\\\",\\\"ha-sync-mode\\\":\\\"automatic\\\"}\",\"priority\":0}\n]\n");
        assertThat(run("list_policies", "--formatter", "csv").out())
                .isEqualTo("\"vhost\",\"name\",\"pattern\",\"apply-to\",\"definition\",\"priority\"\n"
                        + "\"/\",\"m\",\"^\",\"all\",\"{\"\"ha-mode\"\":\"\"all\"\",\"\"ha-sync-mode\"\":"
                        + "\"\"automatic\"\"}\",\"0\"\n");
        assertThat(run("list_policies", "--formatter", "pretty_table").out())
                .contains("\u001b(0lqqqqqqqwqqqqqqwq", "\u001b(0x\u001b(B /     \u001b(0x\u001b(B m    ");
        answers.put("GET /policies/%2F", "200 []");
        assertThat(run("list_policies").out()).isEqualTo("Listing policies for vhost \"/\" ...\n\n");
        assertThat(run("list_policies", "--formatter", "json").out()).isEqualTo("[]\n");
    }

    @Test
    void aPreviewThatFailsIsNotCalledATimeout() {
        answers.put("PUT /policies/%2F/p", "201");
        answers.put("POST /policies/preview", "500 {\"reason\":\"out of carrots\"}");

        assertThat(run("set_policy", "p", ".*", "{}").err()).contains("the preview failed: out of carrots");
        assertThat(run(Map.of("LEVERET_SECRET_FILE", "/nonexistent"), "clear_policy", "p")
                        .err())
                .contains("/nonexistent")
                .doesNotContain("timed out");
    }

    @Test
    void previewsOperatorPolicyChangedAsParameter() {
        String preview = "200 {\"changes\":[" + EFFECTS + "]}";
        answers.put("PUT /parameters/operator_policy/%2F/p", "204");
        answers.put("DELETE /parameters/operator_policy/%2F/p", "204");
        answers.put("POST /operator-policies/preview", preview);
        answers.put("GET /operator-policies/%2F/p/deletion", preview);

        Run expected = new Run(0, "", WARNINGS);
        assertThat(run("set_parameter", "-q", "operator_policy", "p", "{}")).isEqualTo(expected);
        assertThat(run("clear_parameter", "-q", "operator_policy", "p")).isEqualTo(expected);
    }

    @Test
    void listsInheritingPolicyFirstAtEqualPriority() {
        answers.put("GET /queues/%2F/q", "200 {\"type\":\"classic\"}");
        answers.put("GET /policies/%2F", """
                200 [{"vhost":"/","name":"base","pattern":"","apply-to":"all","priority":0,"definition":{}},
                {"vhost":"/","name":"top","pattern":"","apply-to":"all","priority":0,"definition":{"inherit":true}}]""");

        assertThat(run("list_policies_that_match", "q").out()).containsSubsequence("top", "base");
    }

    @Test
    void warnsOfEveryEffectAboveInformationOnlyAfterTheChangeIsMade() {
        answers.put("PUT /policies/%2F/p", "204");
        answers.put("POST /policies/preview", "200 {\"changes\":[" + EFFECTS + "]}");

        assertThat(run("set_policy", "-q", "p", "q", "{}")).isEqualTo(new Run(0, "", WARNINGS));
        assertThat(run("set_policy", "-q", "refused", "q", "{}").err()).doesNotContain("Warning");
    }

    @Test
    void aRefusedPreviewLeavesTheEffectsUnknownAndTheCommandSuccessful() {
        answers.put("DELETE /policies/%2F/p", "204");
        answers.put("GET /policies/%2F/p/deletion", "400 {\"reason\":\"too costly\"}");

        assertThat(run("clear_policy", "-q", "p"))
                .isEqualTo(
                        new Run(0, "", "Warning: The effects are unknown, because the preview failed: too costly\n"));
    }

    @Test
    void aLineFeedInANameDoesNotSplitAnEffect() {
        answers.put("PUT /policies/%2F/p", "204");
        answers.put("POST /policies/preview", "200 {\"changes\":[" + EFFECTS.replace("\"b\"", "\"b\\nc\"") + "]}");

        assertThat(run("set_policy", "-q", "p", "q", "{}").err()).isEqualTo(WARNINGS.replace("a, b", "a, b\\012c"));
    }

    @Test
    void printsWhatAnEarlierReleaseReportsOnlyAsCounters() {
        answers.put("PUT /policies/%2F/p", "204");
        answers.put("POST /policies/preview", "200 {\"changes\":[],\"blocked\":2,\"unsynchronised\":1,\"queues\":[]}");
        String[] effects = {"2 queues will nack publishes", "1 queue will have unsynchronised mirrors"};

        assertThat(run("set_policy", "p", "q", "{}").err()).contains(effects);
        assertThat(run("set_policy", "--dry-run", "p", "q", "{}").out()).contains(effects);
    }

    @Test
    void saysWhatAnEarlierReleaseCannotReport() {
        answers.put("PUT /policies/%2F/p", "204");
        answers.put("POST /policies/preview", """
                200 {"changes":[{"vhost":"/","risky":true,"count":1,"names":["q"],"keys":[],"sentence":"1 queue loses ha-mode"}]}""");

        assertThat(run("set_policy", "-q", "p", "q", "{}").err())
                .startsWith("Warning: Risk: 1 queue loses ha-mode. (q)\n")
                .endsWith("Other effects are unknown.\n");
    }
}
