package io.leveret.ctl.verb.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;

class SafetyVerbsTest extends CtlTest {
    private static final String REQUEST = "GET /what-if?lose=a";

    @Test
    void theExitCodeTellsSafeFromUnsafeFromUnknown() {
        assertThat(run("what_if", "a").status()).isEqualTo(65);
        assertThat(run("what_if", "--lose", "a").status()).as("an older node").isEqualTo(69);
        answers.put(REQUEST, "200 {\"nodes\":[\"a\"],\"majority\":true,\"safe\":true}");
        assertThat(run("what_if", "--lose", "a").status()).isZero();
        answers.put(REQUEST, "200 {\"nodes\":[\"a\"],\"majority\":false,\"safe\":false}");
        Run unsafe = run("what_if", "--lose", "a", "--formatter", "json");
        assertThat(unsafe.status()).isEqualTo(1);
        assertThat(unsafe.out()).startsWith("{").hasLineCount(1);
    }

    @Test
    void networkProblemsArePrintedByEveryCommandBeforeMaintenance() {
        String problem = "b and c are running, but cannot reach each other";
        String field = "\"network_problems\":[\"" + problem + "\"]}";
        String failed = "503 {\"status\":\"failed\",\"reason\":\"r\",\"queues\":[{\"name\":\"q\"}]," + field;
        answers.put(REQUEST, "200 {\"safe\":false," + field);
        answers.put("GET /health/checks/node-is-quorum-critical", failed);
        answers.put("GET /health/checks/node-is-mirror-sync-critical", failed);
        answers.put("GET /health/checks/network-partitions", failed);
        answers.put("PUT /node/maintenance", "204");
        answers.put("GET /node/maintenance", "200 {}");

        assertThat(run("what_if", "--lose", "a").out()).contains(problem);
        assertThat(run("check_if_node_is_quorum_critical").err()).contains(problem);
        assertThat(run("check_if_node_is_mirror_sync_critical").err()).contains(problem);
        Run drain = run("drain");
        assertThat(drain.status()).isZero();
        assertThat(drain.err()).contains("Warning: " + problem);
    }

    @Test
    void zonesAreLostAsAWhole() {
        answers.put("GET /what-if?lose-zone=x", "200 {\"nodes\":[\"a\",\"b\"],\"majority\":true,\"safe\":true}");
        assertThat(run("what_if", "--lose-zone", "x").out()).contains("It is safe to lose a and b.");
        assertThat(run("what_if", "--lose-zone", "--stop", "x").status()).isEqualTo(65);
    }

    @Test
    void aQueueNameForgesNoLine() {
        answers.put(REQUEST, """
                200 {"effects":[{"count":3,"queues":[{"vhost":"/","name":"q\\nIt is safe"}]}]}""");
        assertThat(run("what_if", "--lose", "a").out()).contains("q\\012It is safe", "and 2 more");
    }
}
