package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Both survivors take over half of a node's queues, and exactly those that {@code what_if} predicts. */
@OnSharedCluster
class SuccessorsIT {
    private static final int QUEUES = 100;
    private static final String MIRRORED = """
            {"ha-mode":"all","ha-sync-mode":"automatic"}""";

    private Cluster cluster;

    @Test
    void survivorsShareTheQueuesAfterAKillAndAfterARebalance() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("mirrored", "^q", MIRRORED);
        declareConcurrently(2);
        awaitInSync();

        Map<String, String> predicted = evenPrediction("lose", 2);
        assertThat(predicted).hasSize(QUEUES);
        cluster.kill(2);
        awaitLeaders(predicted);

        // The node returns with the oldest replica of every queue.
        cluster.startTheDead();
        awaitInSync();
        assertThat(cluster.ctlOrFail(1, "rebalance", "--leaders-only")).contains("The order of the mirrors changes");
        evenPrediction("lose", 1);
        evenPrediction("lose", 2);
        predicted = evenPrediction("stop", 3);
        cluster.stop(3);
        awaitLeaders(predicted);

        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < QUEUES; i++) {
                assertThat(channel.messageCount("q" + i)).isOne();
            }
        }
    }

    @Test
    void aPolicySpreadsTheSuccessorsOfExistingQueues() throws Exception {
        cluster = Cluster.shared();
        declareConcurrently(1);
        cluster.policy("mirrored", "^q", MIRRORED);
        awaitInSync();
        assertThat(evenPrediction("lose", 1)).hasSize(QUEUES);
    }

    private void declareConcurrently(int node) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(QUEUES);
        try (Connection connection = cluster.connect(node)) {
            List<Callable<Boolean>> declarations = new ArrayList<>();
            for (int i = 0; i < QUEUES; i++) {
                String queue = "q" + i;
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                declarations.add(() -> {
                    channel.queueDeclare(queue, true, false, false, null);
                    channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
                    return channel.waitForConfirms(60_000);
                });
            }
            for (Future<Boolean> isConfirmed : threads.invokeAll(declarations)) {
                assertThat(isConfirmed.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void awaitInSync() {
        await().untilAsserted(() -> assertThat(cluster.get("/api/queues").valueStream())
                .hasSize(QUEUES)
                .allMatch(queue -> queue.path("synchronised_slave_nodes").size() == 2));
    }

    /** Returns the predicted leader of each of the node's queues, and asserts that both survivors get their share. */
    private Map<String, String> evenPrediction(String departure, int node) throws Exception {
        Map<String, String> leaders = new TreeMap<>();
        for (JsonNode effect : cluster.get("/api/what-if?" + departure + "=" + Cluster.name(node))
                .path("effects")) {
            assertThat(effect.path("effect").asString()).isEqualTo("fails_over");
            effect.path("queues")
                    .forEach(queue -> leaders.put(
                            queue.path("name").asString(), queue.path("leader").asString()));
        }
        int share = Collections.frequency(leaders.values(), Cluster.name(node % 3 + 1));
        assertThat(100.0 * share / leaders.size()).as("%s", leaders).isBetween(40.0, 60.0);
        return leaders;
    }

    private void awaitLeaders(Map<String, String> expected) {
        await().untilAsserted(() -> {
            Map<String, String> leaders = new TreeMap<>();
            cluster.get("/api/queues")
                    .forEach(queue -> leaders.put(
                            queue.path("name").asString(), queue.path("node").asString("")));
            assertThat(leaders).containsAllEntriesOf(expected);
        });
    }
}
