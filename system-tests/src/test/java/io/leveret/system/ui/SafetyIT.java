package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the CLI, the HTTP API, the management UI and the log say about a queue, compared with what happens to it. */
@Tag("browser")
@OnSharedCluster
class SafetyIT {
    private static final int MESSAGES = 120;
    private static final String QUEUE = "invoices";
    private static final String LEADER = Cluster.name(3);

    private Cluster cluster;

    @BeforeEach
    void fillAnUnmirroredQueue() throws Exception {
        cluster = Cluster.shared();
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(QUEUE, true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("", QUEUE, MessageProperties.PERSISTENT_BASIC, new byte[100]);
            }
            channel.waitForConfirmsOrDie();
        }
    }

    @Test
    void anUncleanPromotionIsPredictedAndReportedUntilTheMessagesAreBack() throws Exception {
        try (Operator operator = new Operator(cluster)) {
            operator.logsIn();
            mirrorWithoutSynchronising(operator);
            Cluster.Output forecast = cluster.ctl(1, "what_if", "--lose", "rabbit3");
            assertThat(forecast.code()).isEqualTo(1);
            assertThat(forecast.out())
                    .containsSubsequence(
                            "keep its majority", "without the messages", QUEUE, "older messages on " + LEADER);
            operator.opens("/cluster?if=lose&without=" + LEADER);
            operator.reads("#what-if", "Not safe to lose", "without the messages", QUEUE);
            operator.pictures("safety-what-if", 1400);

            assertThat(check("node-is-mirror-sync-critical", 3)).isEqualTo(503);
            await().until(() -> check("node-is-mirror-sync-critical", 1) == 200);

            cluster.kill(3);
            assertThat(check("local-alarms", 3))
                    .as("no other node answers for it")
                    .isEqualTo(503);
            operator.opens("/queues/%2F/" + QUEUE);
            operator.reads("#verdict", "Incomplete", "about 120 older messages only on " + LEADER, "keep its disk");
            operator.picture("safety-queue");
            operator.opens("/");
            operator.unfoldsProblem("queue_incomplete");
            operator.reads("[data-kind=node_down] [data-kind=queue_incomplete]", QUEUE, "about 120", "keep its disk");
            operator.picture("safety-overview");
        }
        assertThat(messages()).isZero();
        assertThat(cluster.ctl(1, "cluster_status").out())
                .containsSubsequence("Incomplete queues", LEADER, "keep its disk", QUEUE, "about 120");
        Path log = cluster.directory().resolve("rabbit" + cluster.leader(QUEUE) + ".log");
        await().untilAsserted(() -> assertThat(log)
                .content()
                .containsPattern("unclean promotion.*" + QUEUE + ".*" + LEADER)
                .containsPattern("incomplete: about 120 .*" + QUEUE + ".*" + LEADER));
        assertThat(cluster.request(cluster.metricsUrl(1), "GET", "", Duration.ofSeconds(60))
                        .body())
                .containsPattern("leveret_cluster_queues_incomplete\\S* 1");

        cluster.restart(3);
        await().until(() -> messages() == MESSAGES);
        assertThat(cluster.ctl(1, "cluster_status").out()).doesNotContain("Incomplete");
    }

    private void mirrorWithoutSynchronising(Operator operator) throws Exception {
        cluster.policy("seed", "^nothing", "{\"ha-mode\":\"all\"}");
        operator.opens("/policies?in=%2F&edit=seed");
        operator.enters("Pattern", QUEUE);
        assertThat(operator.reads(".preview", "1 queue will have a mirror without the backlog"))
                .doesNotContain("to copy", "finds no effect", "dropped");
        operator.picture("safety-preview");
        assertThat(cluster.ctl(1, "set_policy", "seed", QUEUE, "{\"ha-mode\":\"all\"}")
                        .err())
                .contains("1 queue will have a mirror without the backlog");
        await().until(() ->
                cluster.get("/api/queues/%2F/" + QUEUE).path("slave_nodes").size() == 2);
    }

    @Test
    void thePolicyPageOffersToSynchroniseWhatItLeavesBehind() throws Exception {
        try (Operator operator = new Operator(cluster)) {
            operator.logsIn();
            mirrorWithoutSynchronising(operator);
            operator.opens("/policies");
            operator.reads("#pending-sync", "Policy seed leaves mirrors of 1 queue unsynchronised");
            operator.picture("safety-sync-now");
            operator.clicks("Synchronise now");
            operator.reads("main", "Synchronisation has started for 1 queue.");
            cluster.awaitInSync(QUEUE, 2);
            operator.opens("/cluster");
            operator.reads("#safety", "1 queue would survive");
        }
        cluster.kill(3);
        await().ignoreExceptions().until(() -> messages() == MESSAGES);
    }

    @Test
    void aNodeThatIsDownIsNeitherLeaderNorMirrorOfItsUnmirroredQueue() throws Exception {
        cluster.kill(3);
        await().until(() ->
                cluster.get("/api/queues/%2F/" + QUEUE).path("state").asString().equals("down"));
        try (Operator operator = new Operator(cluster)) {
            operator.logsIn();
            operator.opens("/queues");
            assertThat(operator.reads("main", QUEUE, "rabbit3 down", "no mirrors"))
                    .doesNotContain("rabbit3 leads");
            operator.picture("safety-node-down");
        }
    }

    @Test
    void anAdminForSeveralNodesNamesTheOneThatItAnswersFor() throws Exception {
        String path = "/api/health/checks/node-is-quorum-critical";
        // The check fails while any node is too busy to respond.
        await().untilAsserted(() -> {
            HttpResponse<String> any = get(path, "guest:guest");
            assertThat(any.body())
                    .contains(any.headers().firstValue("Leveret-Node").orElseThrow());
            HttpResponse<String> named = get(path + "?node=" + LEADER, "guest:guest");
            assertThat(named.headers().firstValue("Leveret-Node")).hasValue(LEADER);
            assertThat(named.body()).isEqualTo("{\"status\":\"ok\"}");
        });
    }

    @Test
    void aMisspeltNodeInAPolicyFailsTheCheckBeforeAStop() throws Exception {
        String nodes =
                "{\"ha-mode\":\"nodes\",\"ha-sync-mode\":\"automatic\",\"ha-params\":[\"" + LEADER + "\",\"%s\"]}";
        assertThat(cluster.ctl(1, "set_policy", "two", QUEUE, nodes.formatted("rabit2@localhost"))
                        .err())
                .contains("1 queue will have no mirror");
        assertThat(cluster.ctl(3, "check_if_node_is_mirror_sync_critical").err())
                .contains(QUEUE);

        assertThat(cluster.ctl(1, "set_policy", "two", QUEUE, nodes.formatted(Cluster.name(2)))
                        .err())
                .isEmpty();
        cluster.awaitInSync(QUEUE, 1);
        await().untilAsserted(() -> {
            Leaders.ensureOn(cluster, QUEUE, 3);
            assertThat(cluster.ctl(3, "check_if_node_is_mirror_sync_critical").code())
                    .isZero();
            assertThat(cluster.ctl(1, "what_if", "--stop", LEADER).out())
                    .containsSubsequence("fail over with all messages", QUEUE, Cluster.name(2));
        });
        assertThat(cluster.ctl(1, "clear_policy", "two").err()).contains("1 queue will no longer be mirrored");
    }

    @Test
    void theHttpApiRefusesUnknownNodesAndNamesOnlyPermittedQueues() throws Exception {
        for (String query : List.of("", "lose=rabbit9", "lose=rabbit1,", "lose=rabbit1&stop=rabbit2")) {
            assertThat(cluster.api("GET", "/api/what-if?" + query, "").status())
                    .as(query)
                    .isEqualTo(400);
        }
        String path = "/api/what-if?stop=rabbit2,rabbit3";
        assertThat(cluster.api("GET", path, "").body()).contains("\"majority\":false", QUEUE);

        cluster.api("PUT", "/api/users/watcher", "{\"password\":\"p\",\"tags\":\"monitoring\"}");
        String seen = get(path, "watcher:p").body();
        cluster.api("DELETE", "/api/users/watcher", "");
        assertThat(seen).contains("\"safe\":false", "would stop").doesNotContain(QUEUE);
    }

    private HttpResponse<String> get(String path, String login) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.adminUrl() + path))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes()))
                .build();
        return cluster.http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private int check(String name, int node) throws Exception {
        return cluster.api("GET", "/api/health/checks/" + name + "?node=" + Cluster.name(node), "")
                .status();
    }

    private long messages() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            return connection.createChannel().messageCount(QUEUE);
        }
    }
}
