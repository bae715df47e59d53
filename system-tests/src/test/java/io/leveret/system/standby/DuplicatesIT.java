package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Claims and deduplication, combined with many queues, large messages, zones, backups and a passive cluster. */
class DuplicatesIT {
    private static final int QUEUES = 1_000;
    private static final int LARGE_BYTES = 12 << 20;
    private static final String POLICY = """
            {"ha-mode": "all", "ha-sync-mode": "automatic", "ha-keep-unacked": true, "x-message-deduplication": true,
             "x-deduplication-header": "message_id", "x-cache-ttl": 3600000}""";

    private static void ctl(Cluster cluster, int node, String... words) throws Exception {
        Cluster.Output output = cluster.ctl(node, words);
        assertThat(output.code()).as("%s", output).isZero();
    }

    private static void publish(Channel channel, String exchange, String queue, String id, int bytes) throws Exception {
        AMQP.BasicProperties properties = MessageProperties.MINIMAL_PERSISTENT_BASIC
                .builder()
                .messageId(id)
                .build();
        channel.confirmSelect();
        channel.basicPublish(exchange, queue, properties, new byte[bytes]);
        channel.waitForConfirmsOrDie(Site.PATIENCE.toMillis());
    }

    @Test
    void nothingIsRepeatedWhenTheLeaderOfManyQueuesIsKilledAndTheNextIsDrained() throws Exception {
        try (Cluster cluster = Cluster.startInZones("duplicates", List.of("a", "b", "c"))) {
            new Site(cluster, 3, "/").awaitFlag("message_deduplication");
            ctl(cluster, 1, "set_policy", "jobs", "^jobs", POLICY);
            ctl(cluster, 1, "add_user", "worker", "secret");
            ctl(cluster, 1, "set_permissions", "worker", "^$", "^amq\\.(fanout|default)$", "^jobs");
            declareQueues(cluster);
            ConnectionFactory factory = new ConnectionFactory();
            factory.setUri("amqp://worker:secret@" + cluster.host(3) + ":" + cluster.amqpPort(3));
            factory.setAutomaticRecoveryEnabled(false);
            try (Connection connection = factory.newConnection()) {
                Channel publisher = connection.createChannel();
                Channel consumer = connection.createChannel();
                Queue<String> received = consumeAll(consumer);
                publishJobs(publisher);
                await().atMost(Site.PATIENCE).until(() -> received.size() == QUEUES + 1);

                cluster.kill(1);
                publishJobs(publisher);
                ctl(cluster, 2, "drain");
                assertThatThrownBy(() -> new Socket(cluster.host(2), cluster.amqpPort(2)).close())
                        .isInstanceOf(ConnectException.class);
                consumer.basicAck(QUEUES + 1, true);
                publishJobs(publisher);
                publish(publisher, "amq.fanout", "", "last", 1);

                await().atMost(Site.PATIENCE)
                        .until(() -> received.stream().filter("last"::equals).count() >= QUEUES);
                assertThat(received).hasSize(2 * QUEUES + 1);
                consumer.basicAck(2 * QUEUES + 1, true);
                consumer.close();
            }
            await().atMost(Site.PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.ctl(3, "list_queues", "-s", "messages")
                                    .out()
                                    .lines())
                            .hasSize(QUEUES)
                            .containsOnly("0"));
        }
    }

    private static void declareQueues(Cluster cluster) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            for (int queue = 0; queue < QUEUES; queue++) {
                channel.queueDeclare("jobs." + queue, true, false, false, null);
                channel.queueBind("jobs." + queue, "amq.fanout", "");
            }
        }
        cluster.awaitInSync("jobs." + (QUEUES - 1), 2);
    }

    private static Queue<String> consumeAll(Channel channel) throws Exception {
        Queue<String> ids = new ConcurrentLinkedQueue<>();
        for (int queue = 0; queue < QUEUES; queue++) {
            channel.basicConsume(
                    "jobs." + queue,
                    false,
                    (tag, delivery) -> ids.add(delivery.getProperties().getMessageId()),
                    tag -> {});
        }
        return ids;
    }

    private static void publishJobs(Channel channel) throws Exception {
        publish(channel, "amq.fanout", "", "small", 1);
        publish(channel, "", "jobs.0", "large", LARGE_BYTES);
    }

    @Test
    void keysSurviveARestoreAndASiteFailover(@TempDir Path directory) throws Exception {
        try (Cluster active = Cluster.startWithoutAdmin("duplicates-active", 1, Map.of());
                Cluster passive = Cluster.startWithoutAdmin("duplicates-passive", 1, Map.of())) {
            Site far = new Site(passive, 1, "/");
            far.awaitFlag("message_deduplication");
            new Site(active, 1, "/").awaitFlag("message_deduplication");
            ctl(active, 1, "set_policy", "jobs", "^jobs", POLICY);
            assertThat(countAfterPublishing(active, "a", "b", "a")).isEqualTo(2);

            String backup = directory.resolve("backup").toString();
            ctl(active, 1, "backup", backup);
            ctl(active, 1, "delete_queue", "jobs");
            ctl(active, 1, "restore", backup);
            assertThat(countAfterPublishing(active, "a", "b", "c")).isEqualTo(3);

            far.ctl("passive", "follow", Site.uris(List.of(active.amqpPort(1))));
            far.catchUp();
            assertThat(countAfterPublishing(active, "d")).isEqualTo(4);
            far.catchUp();
            active.kill(1);
            await().until(() -> far.link().path("state").asString().equals("terminated"));
            far.ctl("passive", "promote");
            assertThat(countAfterPublishing(passive, "a", "b", "c", "d", "e")).isEqualTo(5);
        }
    }

    private static long countAfterPublishing(Cluster cluster, String... ids) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, null);
            for (String id : ids) {
                publish(channel, "", "jobs", id, 1);
            }
            return channel.messageCount("jobs");
        }
    }
}
