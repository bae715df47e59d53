package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what the UI and {@code cluster_status} point out during and after the failure of a node. */
@Tag("browser")
@OnSharedCluster
class FailoverHintsIT {
    @Test
    void aDownQueueStandsOutAndARebalanceIsSuggestedUntilItIsDone() throws Exception {
        Cluster cluster = Cluster.shared();
        cluster.policy("ha", "^orders", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("reports", true, false, false, Map.of("x-queue-master-locator", "client-local"));
            for (int i = 0; i < 15; i++) {
                channel.queueDeclare("orders." + i, true, false, false, Map.of());
            }
        }
        try (Operator operator = new Operator(cluster)) {
            operator.logsIn();
            operator.reads("#notes", "Queue reports has no mirror");
            cluster.kill(3);
            operator.opens("/queues");
            operator.reads(
                    "#queue-rows", "15 queues on this page have a mirror in sync, but", "Start " + Cluster.name(3));
            assertThat(operator.pictures("queues-at-risk", 390)).isEqualTo(390);
            assertThat(operator.pictures("queues-at-risk", 1400)).isEqualTo(1400);
            assertThat(cluster.ctl(1, "cluster_status").out())
                    .contains("Queues that are down\n\nqueue 'reports' in vhost '/', stored on " + Cluster.name(3))
                    .doesNotContain("orders.", "rebalance");
            assertThat(cluster.ctl(1, "cluster_status", "--formatter", "json").out())
                    .containsPattern("\"down_queues\":\\[\\{[^}]*\"reports\"");

            cluster.restart(3);
            operator.opens("/cluster");
            operator.reads("[data-kind=leaders_unbalanced]", "are uneven", "0 on " + Cluster.name(3));
            await().until(() -> cluster.get("/api/queues").findValues("synchronised_slave_nodes").stream()
                            .filter(mirrors -> mirrors.size() == 2)
                            .count()
                    == 15);
            assertThat(cluster.ctl(1, "cluster_status").out()).contains("leveretctl rebalance --leaders-only");
            operator.picture("rebalance-hint");
            operator.clicks("Rebalance leaders…");
            operator.reads("main", "No data is copied");
            operator.clicks(operator.reads("main form button", "Rebalance, move"));
            await().untilAsserted(
                            () -> assertThat(cluster.ctl(1, "cluster_status").out())
                                    .contains("Members")
                                    .doesNotContain("uneven", "are down"));
        }
    }
}
