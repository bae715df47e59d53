package io.leveret.ctl.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.CtlException;
import io.leveret.model.control.MissingNodes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an operator sees of a cluster in the middle of an upgrade. */
class MixedClusterTest extends CtlTest {
    private static final String MEMBERS = """
            Node: a, state: paused, role: data, raft: voter, version: 0.3.0, boot: 7
              waits for a majority
            Node: b, state: unreachable, role: witness, raft: unknown, version: unknown, boot: unknown
            """;

    @BeforeEach
    void prepare() {
        answers.put("GET /members", """
                200 [{"name":"a","state":"paused","role":"data","raft":"voter","version":"0.3.0","boot":7,
                "drained":true,"waits_for":["a majority"]},{"name":"b","state":"unreachable","role":"witness","boot":null}]""");
        answers.put("GET /nodes", "200 [{\"name\":\"a\",\"running\":true}]");
        answers.put("GET /overview", "200 {}");
        answers.put("GET /feature-flags", """
                200 [{"name":"old","state":"enabled","desc":"Old"},{"name":"new","state":"disabled","desc":"New"}]""");
    }

    @Test
    void theStatusTellsOfEachMember() {
        assertThat(run("cluster_status").out())
                .contains(MEMBERS, "on Leveret 0.3.0", "Node: a, status: marked for maintenance");
        assertThat(run("cluster_status", "--formatter", "json").out()).contains("\"waits_for\":[\"a majority\"]");
    }

    @Test
    void theStatusSaysWhenDeadVotersHaveUsedUpTheTolerance() {
        String members = """
                200 [{"name":"a","state":"running","raft":"leader"},{"name":"b","state":"running","raft":"voter"},
                {"name":"c","state":"%s","raft":"voter"},{"name":"d","state":"unreachable","raft":"learner"}]""";
        answers.put("GET /members", members.formatted("running"));
        assertThat(run("cluster_status").out()).doesNotContain("Failure tolerance");

        answers.put("GET /members", members.formatted("unreachable"));
        assertThat(run("cluster_status").out()).contains("""
                Failure tolerance

                One more failure stops the cluster: it needs 2 of its 3 members, and c is down.
                Start it. If it is permanently lost, add a node and run:
                  leveretctl forget_cluster_node c
                """);
    }

    @Test
    void aStartingNodeTellsOfTheMembersAndScriptsGoOnWaiting() {
        answers.put("GET /node/process", "200 {\"state\":\"starting\"}");
        answers.put("GET /nodes", "503 {\"reason\":\"the broker on this node is stopped\"}");
        Run status = run("cluster_status");
        assertThat(status.out()).isEqualTo(MEMBERS);
        assertThat(status.status()).isEqualTo(CtlException.USAGE);
        assertThat(run("await_online_nodes", "1", "-t", "1").err()).contains("timed out");
    }

    @Test
    void aFlagThatIsOffSaysWhy() {
        answers.put("PUT /feature-flags/new/enable", "400 {\"reason\":\"b is too old\"}");
        assertThat(run("enable_feature_flag", "old").status()).isZero();
        assertThat(run("enable_feature_flag", "all").err()).contains("b is too old");
        assertThat(run("list_feature_flags", "desc", "state").out()).contains("New\tdisabled");
    }

    @Test
    void anOlderNodeEndsAMigrationWithoutAProof() {
        answers.put("DELETE /migration", "200 {\"findings\":[]}");

        assertThat(run("migrate", "finish").out())
                .contains("Keep the data", "older release")
                .doesNotContain("is empty");
    }

    @Test
    void anOlderNodeMayLackACommand() {
        version = 1;
        assertThat(run("set_cluster_name", "x").err()).contains("earlier release");
    }

    @Test
    void aNodeThatWaitsNamesThePortsThatItCannotReach() {
        answers.put("GET /node/process", "200 {\"state\":\"starting\"}");
        answers.put("GET /members", "200 [{\"name\":\"a\"}]");
        assertThat(run("cluster_status").out()).contains("Node: a").doesNotContain("Unreachable");
        answers.put("GET /node/process/unreachable-ports/all", """
                200 [{"from":"a","to":"b","host":"h","ports":[{"protocol":"Raft","port":1}],"reason":"no TLS"}]""");
        assertThat(run("cluster_status").out())
                .contains("Unreachable inter-node ports\n\na cannot reach b at h, port 1 (Raft): no TLS");
        assertThat(run("cluster_status", "--formatter", "json").out()).contains("\"unreachable_ports\":[{");
    }

    @Test
    void statusReportsClockSkewOfTheNodesThatMeasureIt() {
        assertThat(run("cluster_status").out()).doesNotContain("Clock skew");
        answers.put("GET /nodes", """
                200 [{"name":"a","clock_offset_ms":0},{"name":"b","clock_offset_ms":-89996},{"name":"old"}]""");
        assertThat(run("cluster_status").out())
                .contains("Clock skew", "Node: b, clock offset: -90.0 s")
                .doesNotContain("old, clock");
        assertThat(run("cluster_status", "--formatter", "json").out())
                .contains("\"clock_offsets_ms\":{\"a\":0,\"b\":-89996}");
    }

    @Test
    void listWarnsOfMissingNodesUnlessQuiet() {
        answers.put("GET /connections", "200 []");
        assertThat(run("list_connections").err()).isEmpty();
        responseHeaders.put(MissingNodes.HEADER, "b, c");
        assertThat(run("list_connections").err()).contains("incomplete: no data from b, c");
        assertThat(run("list_connections", "-q").err()).isEmpty();
    }
}
