package io.leveret.system.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.RabbitMqCluster;
import io.leveret.system.workload.History;
import io.leveret.system.workload.LoadConsumer;
import io.leveret.system.workload.LoadPublisher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A RabbitMQ broker moves to Leveret while its clients work: first the consumer, then the publisher, then a backlog. Nodes
 * of both sides are killed in the middle. {@code -Dmigration.messages=500000} sets the length of the backlog.
 */
@Tag("rabbitmq")
@OnSharedCluster
class MigrationIT {
    private static final int MESSAGES = Integer.getInteger("migration.messages", 5_000);
    private static final Duration PATIENCE = Duration.ofMinutes(2).plusMillis(5L * MESSAGES);
    private static final int CONFIRMS_PER_STEP = 500;
    private static final int PRIORITIES = 3;
    private static final String WORK = "migration.work";
    private static final String BACKLOG = "migration.backlog";

    private static Cluster leveret;
    private static RabbitMqCluster rabbit;

    @BeforeAll
    static void start() throws Exception {
        leveret = Cluster.shared();
        rabbit = RabbitMqCluster.startHere();
    }

    @AfterAll
    static void stop() throws Exception {
        if (rabbit != null) {
            leveret.startTheDead();
            leveret.ctl(1, "migrate", "finish", "--force");
            rabbit.close();
        }
    }

    private static String migrate(String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("migrate"));
        command.addAll(List.of(words));
        Cluster.Output output = leveret.ctl(1, command.toArray(String[]::new));
        assertThat(output.code()).as("%s: %s", command, output.err()).isZero();
        return output.out();
    }

    private static AMQP.BasicProperties properties(int number) {
        return new AMQP.BasicProperties.Builder()
                .deliveryMode(2)
                .priority(number % PRIORITIES)
                .headers(Map.of("number", number))
                .expiration("86400000")
                .build();
    }

    private static void publishBacklog() throws Exception {
        try (Connection connection = rabbit.connect(1)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("migration.events", "topic", true);
            channel.queueDeclare(WORK, true, false, false, Map.of());
            channel.queueDeclare(BACKLOG, true, false, false, Map.of("x-max-priority", PRIORITIES));
            channel.queueBind(BACKLOG, "migration.events", "order.#");
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("migration.events", "order.new", properties(i), new byte[100]);
            }
            channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        }
    }

    @Test
    void clientsAndBacklogMoveWithoutALoss() throws Exception {
        BrokerCluster mirroring = rabbit.canMirror() ? rabbit : leveret;
        mirroring.policy("mirrored", "^migration", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        publishBacklog();
        History history = new History();
        List<String> queues = List.of(WORK);
        LoadPublisher oldPublisher = new LoadPublisher(rabbit, 1, "", queues, 10, history);
        LoadConsumer oldConsumer = new LoadConsumer(rabbit, 1, queues, history);
        oldConsumer.start();
        oldPublisher.start();
        awaitConfirms(history);

        assertThat(migrate("check", "--from", rabbit.apiUrl())).contains("Everything can move");
        assertThat(migrate("start", "--from", rabbit.apiUrl()))
                .contains("The definitions are imported", "test message has come through");
        leveret.awaitInSync(BACKLOG, 2);
        assertThat(migrate("status")).contains("clients are still connected");

        LoadConsumer newConsumer = new LoadConsumer(leveret, 2, queues, history);
        newConsumer.start();
        oldConsumer.close();
        awaitConfirms(history);
        LoadPublisher newPublisher = new LoadPublisher(leveret, 3, "", queues, 10, history);
        newPublisher.start();
        oldPublisher.stopAfter(0);
        await("the old publisher has its answers").atMost(PATIENCE).until(oldPublisher::isAnswered);
        oldPublisher.close();

        long begin = System.nanoTime();
        migrate("drain");
        awaitMoved(MESSAGES / 10);
        int leader = leveret.leader(BACKLOG);
        leveret.kill(leader);
        leveret.restart(leader);
        rabbit.kill(1);
        rabbit.launch(1);
        rabbit.awaitUsable(1);
        awaitConfirms(history);
        newPublisher.stopAfter(0);
        await("the other cluster is empty")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> leveret.ctl(1, "migrate", "finish").code() == 0);
        System.out.printf(
                "%d messages moved in %d s%n",
                MESSAGES, Duration.ofNanos(System.nanoTime() - begin).toSeconds());
        await("all have arrived").atMost(PATIENCE).until(() -> newPublisher.isAnswered() && history.missing() == 0);
        newPublisher.close();
        newConsumer.close();
        assertThat(history.problems(0)).isEmpty();
        checkBacklog();
    }

    private static void awaitConfirms(History history) {
        long before = history.confirmed();
        await("messages flow").atMost(PATIENCE).until(() -> history.confirmed() > before + CONFIRMS_PER_STEP);
    }

    private static void awaitMoved(long count) {
        await("the backlog moves").atMost(PATIENCE).ignoreExceptions().until(() -> {
            for (JsonNode each : leveret.get("/api/migration").path("queues")) {
                if (each.path("name").asString().equals(BACKLOG)
                        && each.path("moved").asLong() >= count) {
                    return true;
                }
            }
            return false;
        });
    }

    /** All messages are there, in order, and as they were. */
    private static void checkBacklog() throws Exception {
        Map<Integer, Integer> lastOfPriority = new HashMap<>();
        BitSet found = new BitSet();
        long repeated = 0;
        try (Connection connection = leveret.connect(1)) {
            Channel channel = connection.createChannel();
            for (GetResponse each = channel.basicGet(BACKLOG, true);
                    each != null;
                    each = channel.basicGet(BACKLOG, true)) {
                AMQP.BasicProperties properties = each.getProps();
                int number = (Integer) properties.getHeaders().get("number");
                assertThat(each.getEnvelope().getExchange()).isEqualTo("migration.events");
                assertThat(each.getEnvelope().getRoutingKey()).isEqualTo("order.new");
                if (each.getEnvelope().isRedeliver()) {
                    repeated++;
                } else {
                    assertThat(found.get(number)).as("repeated without a mark").isFalse();
                    Integer last = lastOfPriority.put(properties.getPriority(), number);
                    assertThat(last == null || last < number).as("order").isTrue();
                }
                found.set(number);
            }
        }
        System.out.printf("%d messages of the backlog, %d marked as redelivered%n", found.cardinality(), repeated);
        assertThat(found.cardinality()).isEqualTo(MESSAGES);
    }
}
