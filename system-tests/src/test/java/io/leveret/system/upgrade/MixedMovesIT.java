package io.leveret.system.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Release 1.1.0 ignores the fields that select messages, so a request that has them must never reach its moves. */
@Tag("upgrade")
class MixedMovesIT {
    private static final String FROM = "/api/queues/%2F/from";

    @Test
    void anOlderLeaderNeitherBrowsesNorMovesASelection() throws Exception {
        try (Cluster cluster = Cluster.startFrom(Release.of("1.1.0").build(), "mixed-moves", 2)) {
            cluster.stop(1);
            cluster.useProgramsOf(BrokerCluster.HOME);
            cluster.restart(1);
            cluster.awaitUsable(2);
            try (Connection connection = cluster.connect(2)) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("from", true, false, false, Map.of());
                channel.queueDeclare("to", true, false, false, Map.of());
                channel.confirmSelect();
                channel.basicPublish("", "from", MessageProperties.PERSISTENT_BASIC, new byte[1]);
                channel.waitForConfirmsOrDie(60_000);

                for (int node : List.of(1, 2)) {
                    expectRefusals(cluster, node);
                }

                assertThat(cluster.get(FROM + "/moves")).isEmpty();
                assertThat(channel.messageCount("from")).isOne();
                assertThat(cluster.ctl(1, "move_messages", "from", "to").out()).startsWith("Moved 1 of 1");
                await().until(() -> channel.messageCount("to") == 1);
            }
        }
    }

    private static void expectRefusals(Cluster cluster, int node) throws Exception {
        cluster.restartAdmin(node);
        assertThat(cluster.api("GET", FROM + "/messages", "").body()).contains("older release");
        for (String field : List.of("'ids':['1-1-1']", "'filter':{'text':'x'}", "'rate':1", "'dry_run':true")) {
            String request = "{'action':'move','destination':'to'," + field + "}";
            BrokerCluster.Answer response = cluster.api("POST", FROM + "/moves", request.replace('\'', '"'));
            assertThat(response.status()).as(response.body()).isEqualTo(400);
            assertThat(response.body()).contains("older release");
        }
        assertThat(cluster.ctl(node, "delete_messages", "from", "--count", "1").err())
                .contains("older release");
    }
}
