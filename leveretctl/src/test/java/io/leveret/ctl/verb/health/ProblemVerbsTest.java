package io.leveret.ctl.verb.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.ControlClient;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProblemVerbsTest extends CtlTest {
    private static final String QUERY = "POST /problem-list";

    private String serve(List<String> unknownNodes, Problem... problems) {
        String json = ControlClient.JSON.writeValueAsString(new ProblemList(List.of(problems), unknownNodes, 0));
        answers.put(QUERY, "200 " + json);
        return json;
    }

    private static Problem problem(String severity) {
        return new Problem("later", severity, "Title", null, 1, List.of(), "Evidence.", NextStep.of("Act."), List.of());
    }

    private static AffectedObject queue(String vhost, String name) {
        NextStep step = NextStep.runIn("Sync.", vhost, "sync_queue", name);
        return new AffectedObject("queue", vhost, name, "warning", null, null, 0, "One copy of " + name + ".", step);
    }

    @ParameterizedTest
    @CsvSource({
        "info, false, 0, OK",
        "warning, false, 1, WARNING",
        "of_a_later_release, false, 1, OF_A_LATER_RELEASE",
        "critical, false, 2, CRITICAL",
        "info, true, 3, UNKNOWN",
        "warning, true, 3, UNKNOWN",
        "critical, true, 2, CRITICAL"
    })
    void theStatusAndTheFirstLineGiveTheState(String severity, boolean isIncomplete, int status, String state) {
        String json = serve(isIncomplete ? List.of("rabbit2@h") : List.of(), problem(severity));

        Run run = run("problems");

        assertThat(run.status()).isEqualTo(status);
        assertThat(run.out()).startsWith(state + ": ");
        assertThat(run.out().contains("rabbit2@h")).isEqualTo(isIncomplete);
        assertThat(run("problems", "--formatter", "json")).isEqualTo(new Run(status, json + "\n", ""));
        assertThat(run("problems", "--formatter", "csv").status()).isEqualTo(status);
    }

    @Test
    void aStoppedBrokerMayBeWaitingForAMajority() {
        answers.put(QUERY, "503 {\"reason\":\"the broker on this node is stopped\"}");

        Run run = run("problems");

        assertThat(run.status()).isEqualTo(3);
        assertThat(run.err()).contains("start the other nodes").doesNotContain("Usage");
    }

    @Test
    void aHealthyClusterTakesOneLine() {
        serve(List.of());
        assertThat(run("problems")).isEqualTo(new Run(0, "OK: no problems.\n", ""));

        serve(List.of(), problem("info"));
        assertThat(run("problems").out()).isEqualTo("OK: no problems. --severity info shows 1 note.\n");
        assertThat(run("problems", "--severity", "info").out()).contains("INFO: Title", "Evidence.");
    }

    @Test
    void symptomsAreIndentedAndNamesEscaped() {
        List<AffectedObject> queues = List.of(queue("/", "a"), queue("shop", "b\n$ x"));
        Problem symptom = new Problem(
                "queue_at_risk", "warning", "5 queues", null, 5, queues, "", NextStep.of("Sync."), List.of());
        NextStep start = NextStep.run("Start it.", "start_app");
        serve(
                List.of(),
                new Problem("node_down", "critical", "b is down", 0L, 1, List.of(), "Gone.", start, List.of(symptom)));

        assertThat(run("problems").out().replaceAll("\\d+ days", "N days")).isEqualTo("""
                CRITICAL: b is down [node_down]
                  Since 1970-01-01T00:00:00Z, N days ago
                  Gone.
                  Next step: Start it.
                    $ leveretctl start_app
                  WARNING: 5 queues [queue_at_risk]
                    'a': One copy of a.
                      $ leveretctl sync_queue a
                    'b\\012$ x' in vhost 'shop': One copy of b\\012$ x.
                      $ leveretctl sync_queue -p shop $'b\\012$ x'
                    ... and 3 more, which a higher --limit lists
                    Next step: Sync.
                """);
    }

    @Test
    void theNodeAppliesTheFilters() {
        serve(List.of());
        answers.put(
                "GET " + VhostOperations.GET.at("shop").withoutStats().target().replace("/control", ""), "200 {}");

        Run run = run("problems", "-p", "shop", "--kind", "node_down", "--severity", "critical", "--limit", "50");

        assertThat(run).isEqualTo(new Run(0, "OK: no matching problems.\n", ""));
        assertThat(requests.get(requests.size() - 1))
                .contains("\"vhosts\":[\"shop\"]", "[\"node_down\"]", "\"critical\"", "\"limit\":50");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-p typo",
                "--kind typo",
                "--severity typo",
                "--limit 1001",
                "--limit -1",
                "--timeout 0",
                "--typo",
                "--node",
                "extra"
            })
    void aWrongCommandLineIsUnknown(String arguments) {
        serve(List.of());

        Run run = run(("problems " + arguments).split(" "));

        assertThat(run.status()).isEqualTo(3);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).isNotBlank();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "404 {}",
                "503 {\"reason\":\"the broker on this node is stopped\"}",
                "504 {}",
                "200 <html>",
                "200 {\"problems\":[1],\"unknown_nodes\":[]}"
            })
    void aResponseWithoutAListIsUnknown(String response) {
        answers.put(QUERY, response);

        assertThat(run("problems").status()).isEqualTo(3);
    }

    @Test
    void anUnreachableNodeIsUnknown() {
        server.stop(0);

        assertThat(run("problems").status()).isEqualTo(3);
    }
}
