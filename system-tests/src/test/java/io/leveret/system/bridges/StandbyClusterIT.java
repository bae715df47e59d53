package io.leveret.system.bridges;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A second cluster follows an active one, which is then killed under load. The second one becomes active. */
@Tag("ci")
@Tag("standby")
class StandbyClusterIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int BATCH = 100;
    private static final int FOLLOWED_MIN = 100;
    private static final String DIRECT = "orders";
    private static final String BOUND = "bills";

    /** For each batch that the active cluster has confirmed, the time at which it was published. */
    private final List<Long> confirmedMillis = new ArrayList<>();

    @Test
    void whatWasFollowedIsThereAfterTheActiveClusterIsKilled() throws Exception {
        try (Cluster active = Cluster.start("active", 1);
                Cluster passive = Cluster.start("passive", 1)) {
            String api = active.adminUrl().replace("://", "://guest:guest@");
            String amqp = "amqp://guest:guest@127.0.0.1:" + active.amqpPort(1);
            Cluster.Output follow = passive.ctl(1, "standby", "follow", amqp, api);
            assertThat(follow.code()).as("%s", follow).isZero();
            await().atMost(PATIENCE)
                    .until(() -> link(passive).path("state").asString("").equals("running"));

            publishUntilKilled(active, passive);

            int followed = BATCH * followed(passive);
            assertThat(passive.ctl(1, "standby", "status").out()).contains("messages_waiting", "lag_seconds");
            Cluster.Output promote = passive.ctl(1, "standby", "promote");
            assertThat(promote.out())
                    .as("%s", promote)
                    .contains("Virtual host '/' is active.", "Replication lag at promotion");
            Cluster.Output again = passive.ctl(1, "standby", "promote");
            assertThat(again.err()).as("%s", again).contains("it is already active");

            try (Connection connection = passive.connect(1)) {
                for (String queue : List.of(DIRECT, BOUND)) {
                    List<Integer> there = consume(connection.createChannel(), queue);
                    assertThat(there).as("%d were followed", followed).hasSizeGreaterThanOrEqualTo(followed);
                    for (int i = 0; i < there.size(); i++) {
                        assertThat(there.get(i)).isEqualTo(i);
                    }
                }
            }
        }
    }

    private static JsonNode link(Cluster passive) throws Exception {
        return passive.get("/api/shovels/%2F").path(0);
    }

    /** How many batches have followed, as the passive cluster says. Its seconds are rounded down. */
    private int followed(Cluster passive) throws Exception {
        long now = System.currentTimeMillis();
        long until = now - 1_000 * (1 + link(passive).path("lag_seconds").asLong(now));
        return (int) confirmedMillis.stream().filter(at -> at < until).count();
    }

    /** Publishes to the default exchange and to another one. The active cluster is killed when enough has followed. */
    private void publishUntilKilled(Cluster active, Cluster passive) throws Exception {
        Connection connection = active.connect(1);
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        channel.queueDeclare(DIRECT, true, false, false, Map.of());
        channel.queueDeclare(BOUND, true, false, false, Map.of());
        channel.queueBind(BOUND, "amq.topic", "bills.#");
        int number = 0;
        while (followed(passive) < FOLLOWED_MIN) {
            long now = System.currentTimeMillis();
            for (int i = 0; i < BATCH; i++) {
                byte[] body = String.valueOf(number++).getBytes(UTF_8);
                channel.basicPublish("", DIRECT, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
                channel.basicPublish("amq.topic", "bills.new", MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
            }
            channel.waitForConfirmsOrDie(60_000);
            confirmedMillis.add(now);
        }
        assertThat(channel.queueDeclarePassive(DIRECT).getMessageCount())
                .as("the link takes nothing from the queues of the active cluster")
                .isEqualTo(number);
        active.kill(1);
        connection.abort();
    }

    private static List<Integer> consume(Channel channel, String queue) throws Exception {
        List<Integer> there = new ArrayList<>();
        for (GetResponse each = channel.basicGet(queue, true); each != null; each = channel.basicGet(queue, true)) {
            there.add(Integer.parseInt(new String(each.getBody(), UTF_8)));
        }
        return there;
    }
}
