package io.leveret.system.bridges;

import static io.leveret.system.bridges.MigrationSteps.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Certificates;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.system.workload.History;
import io.leveret.system.workload.LoadConsumer;
import io.leveret.system.workload.LoadPublisher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three RabbitMQ nodes without statistics and with TLS move to Leveret and back, with mirrored and quorum queues. Meanwhile
 * clients work and declare queues, a queue at the target is full, and a node is killed on each side. {@code
 * -Dmigration.queues=1000} sets the number of queues.
 */
@Tag("rabbitmq")
class LargeMigrationIT {
    private static final int QUEUES = Integer.getInteger("migration.queues", 50);
    private static final int EACH = 5;
    private static final int ROOM = 20;
    private static final String WORK = "m.work";
    private static final String FULL = "m.full";

    @AutoClose
    private Cluster leveret;

    @AutoClose
    private RabbitMqCluster rabbit;

    private MigrationSteps migrate;
    private final Random random = new Random(1);
    private final Map<String, List<RawMessage>> sent = new TreeMap<>();
    private final long begin = System.nanoTime();

    private void tell(String step) {
        System.out.printf(
                "%4d s: %s%n", Duration.ofNanos(System.nanoTime() - begin).toSeconds(), step);
    }

    /** Every fourth is a quorum queue, and the others are mirrored. */
    private void declare(BrokerCluster cluster, String prefix, int count) throws Exception {
        try (Connection connection = cluster.connect(1);
                RawClient client = new RawClient(cluster.amqpPort(1), "/")) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < count; i++) {
                String queue = prefix + i;
                channel.queueDeclare(
                        queue, true, false, false, i % 4 == 0 ? Map.of("x-queue-type", "quorum") : Map.of());
                List<RawMessage> messages = sent.computeIfAbsent(queue, first -> new ArrayList<>());
                while (messages.size() < EACH) {
                    RawMessage message = RawMessage.random(random, 100);
                    message.properties().set(3, "02"); // persistent
                    client.publish("", queue, message);
                    messages.add(message);
                }
            }
        }
    }

    private static void fill(BrokerCluster cluster) throws Exception {
        try (Connection connection = cluster.connect(1)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(
                    FULL, true, false, false, Map.of("x-max-length", ROOM, "x-overflow", "reject-publish"));
            channel.confirmSelect();
            for (long i = channel.messageCount(FULL); i < ROOM; i++) {
                channel.basicPublish("", FULL, MessageProperties.PERSISTENT_BASIC, new byte[1]);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    @Test
    void aClusterMovesAndMovesBackWithoutALossOrAChange(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates(directory);
        rabbit = RabbitMqCluster.startHere(3, certificates.settings());
        leveret = Cluster.start("migration", 3);
        migrate = new MigrationSteps(leveret, rabbit, certificates);
        rabbit.policy("mirrored", "^m", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        declare(rabbit, "m.", QUEUES);
        try (Connection connection = rabbit.connect(1)) {
            connection.createChannel().queueDeclare(WORK, true, false, false, Map.of());
        }
        tell("declared");

        move(rabbit, leveret, () -> migrate.start(3));
        move(leveret, rabbit, () -> migrate.start(3) + migrate.run("back"));

        try (Connection connection = rabbit.connect(1);
                RawClient client = new RawClient(rabbit.amqpPort(1), "/")) {
            Channel channel = connection.createChannel();
            for (var each : sent.entrySet()) {
                Set<RawMessage> found = new HashSet<>();
                // A quorum queue that is slow says that it is empty.
                long count = soon().until(() -> channel.messageCount(each.getKey()), length -> length >= EACH);
                for (long i = 0; i < count; i++) {
                    found.add(client.get(each.getKey()));
                }
                assertThat(found).as(each.getKey()).isEqualTo(Set.copyOf(each.getValue()));
            }
        }
        tell("compared");
    }

    /** The queue is empty, but nobody can know that. */
    private void refusesWhileAQueueIsDown() throws Exception {
        try (Connection connection = rabbit.connect(3)) {
            connection.createChannel().queueDeclare("unmirrored", true, false, false, Map.of());
        }
        rabbit.kill(3);
        migrate.awaitRefusal("'unmirrored' in vhost '/' (its node is down)", "finish", "--ignore-clients");
        rabbit.launch(3);
        rabbit.awaitUsable(3);
        tell("refused while a queue was down");
    }

    private void move(BrokerCluster from, BrokerCluster to, Callable<String> start) throws Exception {
        History history = new History();
        List<String> work = List.of(WORK);
        fill(from);
        LoadPublisher publisher = new LoadPublisher(from, 1, "", work, 1, history);
        publisher.stopAfter(500);
        publisher.start();
        start.call();
        tell("started");
        try (LoadConsumer consumer = new LoadConsumer(to, 1, work, history)) {
            consumer.start();
            declare(from, "m.later." + from.getClass().getSimpleName(), 8);
            fill(to);
            migrate.run("drain");
            publisher.stopAfter(3_000);
            for (BrokerCluster each : List.of(leveret, rabbit)) {
                each.kill(2);
                each.launch(2);
                soon().until(() -> each.isUsable(2));
            }
            tell("killed and restarted");
            soon().until(() -> publisher.published() >= 3_000 && publisher.isAnswered() && history.missing() == 0);
            publisher.close();
        }
        soon().until(() -> migrate.row(FULL).path("state").asString().equals("blocked"));
        migrate.awaitRefusal("messages are left, in '" + FULL + "'", "finish");
        tell("only the full queue is left");
        try (Connection connection = to.connect(1)) {
            Channel channel = connection.createChannel();
            assertThat(channel.queuePurge(FULL).getMessageCount()).isEqualTo(ROOM);
            soon().until(() -> channel.messageCount(FULL) == ROOM);
            // Duplicates of the working queue may still come.
            channel.basicConsume(WORK, true, new DefaultConsumer(channel));
            if (from == rabbit) {
                refusesWhileAQueueIsDown();
            }
            migrate.awaitFinish("finish");
        }
        tell("finished, after " + history.confirmed() + " confirms of the working queue");
        try (Connection connection = from.connect(1)) {
            Channel channel = connection.createChannel();
            for (String each : sent.keySet()) {
                assertThat(channel.basicGet(each, false)).as(each).isNull();
            }
        }
    }
}
