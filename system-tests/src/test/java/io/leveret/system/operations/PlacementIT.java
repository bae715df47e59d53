package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Leaders;
import io.leveret.system.harness.OnSharedCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Queues with {@code exactly 2} and manual synchronisation, which have messages, and all their replicas on two of three nodes. */
@OnSharedCluster
class PlacementIT {
    private static final List<String> QUEUES =
            IntStream.range(0, 12).mapToObj(each -> "two." + each).toList();
    private static final int MESSAGES = 3;

    private Cluster cluster;

    @BeforeEach
    void fill() throws Exception {
        cluster = Cluster.shared();
        cluster.policy("two", "^two", """
                {"ha-mode":"nodes","ha-params":["rabbit1@localhost","rabbit2@localhost"]}""");
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (String queue : QUEUES) {
                channel.queueDeclare(queue, true, false, false, null);
                for (int i = 0; i < MESSAGES; i++) {
                    channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[i]);
                }
            }
            channel.waitForConfirmsOrDie(60_000);
        }
        QUEUES.forEach(each -> cluster.awaitInSync(each, 1));
        cluster.policy("two", "^two", """
                {"ha-mode":"exactly","ha-params":2,"ha-promote-on-failure":"when-synced"}""");
    }

    @Test
    void aRebalanceGivesTheThirdNodeItsShare() throws Exception {
        await().untilAsserted(() -> {
            for (String queue : QUEUES) {
                Leaders.ensureOn(cluster, queue, 1);
            }
            assertThat(cluster.ctl(2, "rebalance", "--leaders-only", "--dry-run")
                            .out())
                    .contains("6 leaders would move from rabbit1@localhost to rabbit2@localhost")
                    .doesNotContain("replicas would");
        });
        assertThat(cluster.get("/api/rebalance/plan").path("replicas").findValuesAsString("to"))
                .containsOnly(Cluster.name(3));

        Cluster.Output rebalance = cluster.ctl(2, "rebalance");

        assertThat(rebalance.code()).as(rebalance.err()).isZero();
        assertThat(rebalance.out()).contains("Moved 8 of 8 replicas");
        await().untilAsserted(this::assertEven);
        assertThat(cluster.ctl(1, "rebalance", "--cancel").out()).contains("No replica is moving");
        assertWhole();
    }

    @Test
    void noThirdReplicaStaysAfterARestartOfAllNodes() throws Exception {
        cluster.stop(2);
        await().untilAsserted(() -> assertThat(cluster.get("/api/queues").valueStream())
                .allMatch(queue -> queue.path("replication").path("replicas").size() == 3));
        cluster.kill(1);
        cluster.kill(3);
        cluster.startTheDead();
        await().untilAsserted(() -> assertThat(cluster.get("/api/queues").valueStream())
                .allMatch(queue -> queue.path("replication").path("replicas").size() == 2));
        assertWhole();
    }

    private void assertEven() throws Exception {
        assertThat(cluster.get("/api/nodes").valueStream()).allSatisfy(node -> {
            assertThat(node.path("leaders").asInt()).isEqualTo(4);
            assertThat(node.path("mirrors").asInt()).isEqualTo(4);
        });
    }

    private void assertWhole() throws Exception {
        QUEUES.forEach(each -> cluster.awaitInSync(each, 1));
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            for (String queue : QUEUES) {
                assertThat(channel.messageCount(queue)).as(queue).isEqualTo(MESSAGES);
            }
        }
    }
}
