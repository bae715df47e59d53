package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests {@code delivery-count-mode} in a cluster where only node 3 is upgraded from 1.2.0. */
class DeliveryCountUpgradeIT {
    @Test
    void thePolicyIsRefusedAndTheArgumentWorksOnlyBetweenUpgradedNodes() throws Exception {
        try (Cluster cluster = Cluster.startFrom(Release.of("1.2.0").build(), "count-upgrade", 3)) {
            cluster.stop(3);
            cluster.useProgramsOf(BrokerCluster.HOME);
            cluster.restart(3);

            Cluster.Output refusal = cluster.ctl(3, "set_policy", "p", ".*", "{\"delivery-count-mode\":\"explicit\"}");
            assertThat(refusal.code()).isNotZero();
            assertThat(refusal.err()).contains("delivery_count_mode");
            assertThat(headersAfterClose(cluster, 1, 3)).containsEntry("x-delivery-count", 1L);
            assertThat(headersAfterClose(cluster, 3, 1)).containsEntry("x-delivery-count", 1L);
            assertThat(headersAfterClose(cluster, 3, 3)).isNull();
        }
    }

    private static Map<String, Object> headersAfterClose(Cluster cluster, int leader, int consumer) throws Exception {
        String queue = "q" + leader + consumer;
        try (Connection owner = cluster.connect(leader);
                Connection worker = cluster.connect(consumer)) {
            Channel channel = owner.createChannel();
            channel.queueDeclare(
                    queue,
                    true,
                    false,
                    false,
                    Map.of("x-delayed-retry-type", "disabled", "x-delivery-count-mode", "explicit"));
            channel.basicPublish("", queue, null, new byte[1]);
            try (Channel closing = worker.createChannel()) {
                get(closing, queue);
            }
            return get(channel, queue).getProps().getHeaders();
        }
    }

    private static GetResponse get(Channel channel, String queue) {
        return await().until(() -> channel.basicGet(queue, false), Objects::nonNull);
    }
}
