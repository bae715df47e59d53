package io.leveret.ctl.verb.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;

/** Tests the commands that list and change queues. */
class QueueVerbsTest extends CtlTest {

    @Test
    void queuesAreListedWithTheRequestedColumns() {
        answers.put(
                "GET /queues/%2F",
                "200 [{\"name\":\"q\",\"vhost\":\"/\",\"node\":\"rabbit1@localhost\",\"state\":\"running\",\"messages\":5,"
                        + "\"policy\":\"all\",\"slave_nodes\":[\"rabbit2@localhost\"],\"synchronised_slave_nodes\":[],"
                        + "\"arguments\":{\"x-max-length\":10,\"x-dead-letter-exchange\":\"dlx\"}},"
                        + "{\"name\":\"down\",\"vhost\":\"/\",\"node\":\"rabbit2@localhost\",\"state\":\"down\",\"policy\":null,"
                        + "\"arguments\":{}}]");
        assertThat(run("list_queues").out())
                .isEqualTo("Timeout: 60.0 seconds ...\nListing queues for vhost / ...\nname\tmessages\nq\t5\ndown\t\n");
        assertThat(run("list_queues", "-q", "--no-table-headers", "name,policy", "state")
                        .out())
                .isEqualTo("q\tall\trunning\ndown\t\tdown\n");
        assertThat(run("list_queues", "-s", "--online", "name").out()).isEqualTo("q\n");
        assertThat(run("list_queues", "-s", "--offline", "name").out()).isEqualTo("down\n");
        assertThat(run("list_queues", "-s", "--local", "name").out()).isEqualTo("q\n");
        assertThat(run("list_queues", "-s", "pid", "slave_pids", "synchronised_slave_pids")
                        .out())
                .containsPattern(
                        "(?m)^<rabbit1@localhost\\.\\d+\\.\\d+\\.0>\t\\[<rabbit2@localhost\\.\\d+\\.\\d+\\.0>]\t\\[]$");
        assertThat(run("list_queues", "-s", "arguments").out())
                .isEqualTo("[{\"x-max-length\",10},{\"x-dead-letter-exchange\",\"dlx\"}]\n[]\n");
        assertThat(run("list_queues", "--formatter", "json", "name", "messages", "arguments")
                        .out())
                .isEqualTo("[\n{\"name\":\"q\",\"messages\":5,\"arguments\":[[\"x-max-length\",\"signedint\",10],"
                        + "[\"x-dead-letter-exchange\",\"longstr\",\"dlx\"]]}\n"
                        + ",{\"name\":\"down\",\"messages\":\"\",\"arguments\":[]}\n]\n");
        answers.put("GET /queues/%2F", "200 []");
        assertThat(run("list_queues").out()).isEqualTo("Timeout: 60.0 seconds ...\nListing queues for vhost / ...\n");
        assertThat(run("list_queues", "--formatter", "json").out()).isEqualTo("[\n]\n");
    }

    @Test
    void aListWaitsForTheFiguresOfASlowQueue() {
        answers.put("GET /queues/%2F", "200 [{\"name\":\"q\",\"state\":\"running\"}]");
        afterRequest =
                () -> answers.put("GET /queues/%2F", "200 [{\"name\":\"q\",\"state\":\"running\",\"messages\":5}]");
        assertThat(run("list_queues", "-s")).isEqualTo(new Run(0, "q\t5\n", ""));
    }

    @Test
    void figuresThatStayUnknownAreNotReportedAsASuccessOrAsZero() {
        String silent = "{\"name\":\"q\",\"state\":\"running\"}";
        answers.put("GET /queues/%2F", "200 [" + silent + "]");
        Run list = run("list_queues", "-s", "--timeout", "1");
        assertThat(list.status()).isEqualTo(75);
        assertThat(list.out()).isEqualTo("q\t\n");
        assertThat(list.err()).contains("list_unresponsive_queues");
        assertThat(run("list_queues", "-s", "name")).isEqualTo(new Run(0, "q\n", ""));

        answers.put("GET /queues/%2F/q", "200 " + silent);
        answers.put("DELETE /queues/%2F/q?if-empty=false&if-unused=false", "204");
        assertThat(run("delete_queue", "q").out()).contains("an unknown number of ready messages");

        answers.put("GET /node/process", "200 {\"state\":\"paused\"}");
        assertThat(run("list_queues", "-s")).isEqualTo(new Run(0, "q\t\n", ""));
    }

    private void mirror(String fields) {
        answers.put(
                "GET /queues/%2F/m",
                "200 {'slave_nodes':['b'],'replication':{'replicas':[{'node':'b',".replace('\'', '"')
                        + fields.replace('\'', '"') + "}]}}");
    }

    @Test
    void aSynchronisationIsAwaited() {
        answers.put("POST /queues/%2F/m/actions", "204");
        mirror("'in_sync':false,'running':false,'state':'down'");
        assertThat(run("sync_queue", "m").err()).contains("not all mirrors are synchronised: b is down");

        mirror("'in_sync':false,'running':true,'state':'syncing','sync':{'messages_done':1,'messages_total':9}");
        answers.put(
                "GET /health/checks/alarms",
                "503 {\"status\":\"failed\",\"alarms\":[{\"node\":\"b\",\"resource\":\"memory\"}]}");
        Run late = run("sync_queue", "m", "--timeout", "1");
        assertThat(late.status()).isEqualTo(75);
        assertThat(late.err()).contains("b is syncing, 1 of 9 messages", "until it clears: Memory alarm on node b");

        requests.clear();
        afterRequest = () -> {
            if (requests.size() == 4) {
                mirror("'in_sync':true");
            }
        };
        assertThat(run("sync_queue", "m").status()).isZero();
        assertThat(requests).hasSize(5);
    }

    @Test
    void aCancelledRebalanceSaysSo() {
        answers.put("POST /rebalance/queues", "204");
        answers.put("GET /rebalance/progress", "200 {\"planned\":2,\"moved\":0,\"ended\":true,\"cancelled\":true}");
        assertThat(run("rebalance").err()).contains("the rebalance was cancelled. Moved 0 of 2");
    }

    @Test
    void aRebalanceFailsIfAReplicaHasNotMoved() {
        answers.put("POST /rebalance/queues", "204");
        answers.put("GET /rebalance/progress", """
                200 {"planned":0,"moved":0,"ended":true,"replicas_planned":4,"replicas_moved":3}""");
        assertThat(run("rebalance").err()).contains("Moved 3 of 4 replicas");
    }

    @Test
    void theDryRunOfARebalanceChangesNothingOnANodeOfAnyRelease() {
        assertThat(run("rebalance", "--dry-run").err()).contains("needs Leveret 1.1.0");
        answers.put("GET /rebalance/plan", """
                200 {"replicas":[{"from":"a","to":"c","queues":2}],"leaders":[],"notes":["Some stay."]}""");
        assertThat(run("rebalance", "--dry-run").out()).contains("2 replicas would move from a to c", "Some stay.");
        assertThat(run("rebalance", "--dry-run", "--cancel").status()).isZero();
        assertThat(requests).allMatch(each -> each.startsWith("GET"));
    }

    @Test
    void aRebalanceOfOneTypeIsNotWidenedOnAnOlderNode() {
        answers.put("POST /rebalance/queues", "204");
        answers.put("GET /rebalance/progress", "200 {\"planned\":0,\"moved\":0,\"ended\":true}");
        assertThat(run("rebalance", "quorum").err()).contains("needs Leveret 1.2.0");
        answers.put("POST /rebalance/queues/quorum?leaders-only=true", "204");
        assertThat(run("rebalance", "quorum", "--leaders-only").status()).isZero();
    }

    @Test
    void aRebalanceIsAwaitedAndChecked() {
        String progress = "GET /rebalance/progress";
        answers.put("POST /rebalance/queues", "204");
        answers.put(progress, "200 {\"planned\":3,\"moved\":2,\"ended\":true}");
        assertThat(run("rebalance").err()).contains("Moved 2 of 3 queue leaders. Check");

        answers.put(progress, "200 {\"planned\":3,\"moved\":0,\"ended\":false}");
        requests.clear();
        afterRequest = () -> {
            if (requests.contains(progress)) {
                answers.put(progress, "200 {\"planned\":3,\"moved\":3,\"ended\":true}");
            }
        };
        assertThat(run("post_upgrade").out()).endsWith("Moved 3 of 3 queue leaders\n");
    }

    @Test
    void wideLettersKeepATableAligned() {
        answers.put("GET /queues/%2F", "200 [{\"name\":\"订单队列\"},{\"name\":\"ab\"}]");

        assertThat(run("list_queues", "--formatter", "pretty_table", "name").out())
                .contains(" 订单队列 \u001b", " ab       \u001b");
    }

    @Test
    void typographicQuotesGetAHint() {
        assertThat(run("set_policy", "p", ".*", "{“ha-mode”:“all”}").err()).contains("typographic quotes");
    }

    @Test
    void queuesAreSynchronisedPurgedAndDeleted() {
        answers.put("GET /queues/%2F/m", "200 {\"name\":\"m\",\"slave_nodes\":[],\"messages_ready\":5}");
        answers.put("GET /queues/%2F/plain", "200 {\"name\":\"plain\"}");
        answers.put("POST /queues/%2F/m/actions", "204");
        answers.put("DELETE /queues/%2F/m/contents", "204");
        answers.put("DELETE /queues/%2F/m?if-empty=false&if-unused=false", "204");
        answers.put(
                "DELETE /queues/%2F/m?if-empty=true&if-unused=false",
                "400 {\"error\":\"bad_request\",\"reason\":\"queue 'm' in vhost '/' not empty\"}");
        assertThat(run("sync_queue", "m")).isEqualTo(new Run(0, "Synchronising queue 'm' in vhost '/' ...\n", ""));
        assertThat(run("sync_queue", "plain").err()).isEqualTo("Error:\nnot_mirrored\n");
        assertThat(run("sync_queue", "nosuch"))
                .isEqualTo(new Run(
                        69,
                        "Synchronising queue 'nosuch' in vhost '/' ...\n",
                        "Error:\nnot_found\nqueue 'nosuch' not found in vhost '/'\n"));
        assertThat(run("cancel_sync_queue", "m").out())
                .isEqualTo("Stopping synchronising queue 'm' in vhost '/' ...\nnot_syncing\n");
        answers.put("GET /queues/%2F/m/trace", """
200 {"steps":[{"micros":1500,"node":"a","what":"on disk"},{"node":"b","what":"on disk"}]}""");
        assertThat(run("trace_message", "m").out()).endsWith("    1.500 ms  a  on disk\n     not yet  b  on disk\n");
        answers.put("GET /queues/%2F/m/trace", "200 {\"steps\":[]}");
        assertThat(run("trace_message", "m").err()).contains("Timed out waiting for a message");
        assertThat(run("purge_queue", "m").out()).isEqualTo("Purging queue 'm' in vhost '/' ...\n");
        assertThat(run("delete_queue", "m").out())
                .isEqualTo(
                        "Deleting queue 'm' on vhost '/' ...\nQueue was successfully deleted with 5 ready messages\n");
        assertThat(run("delete_queue", "--if-empty", "m"))
                .isEqualTo(new Run(
                        64, "Deleting queue 'm' on vhost '/' if queue is empty ...\n", "Error:\nQueue is not empty\n"));
        assertThat(run("delete_queue", "nosuch").err()).isEqualTo("Error:\nQueue not found\n");
    }
}
