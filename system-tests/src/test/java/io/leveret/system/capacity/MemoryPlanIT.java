package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with 256 MB each bear publishers, blocked shovels, a restore and a disk alarm at once. */
@Timeout(900)
@Tag("load")
class MemoryPlanIT {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int SHOVELS = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    /** Each publisher sends its messages twice: before the alarm, and into it. */
    private record Load(int publishers, int messages, int bytes) {}

    private static final List<Load> LOADS = List.of(
            new Load(100, 50, KIB), new Load(60, 10, 60 * KIB), new Load(30, 4, 600 * KIB), new Load(10, 1, 8 * MIB));

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger ids = new AtomicInteger();
    private final Set<Integer> confirmed = ConcurrentHashMap.newKeySet();
    private final Set<String> alarms = ConcurrentHashMap.newKeySet();
    private final AtomicInteger refusals = new AtomicInteger();
    private final CountDownLatch alarm = new CountDownLatch(1);
    private Cluster cluster;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        threads.shutdownNow();
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void noNodeEndsAndNothingConfirmedIsLost() throws Exception {
        cluster = Cluster.startWithoutAdmin("memory-plan", 3, Map.of("LEVERET_JAVA_OPTS", "-Xmx256m"));
        saveAQueue();
        ctl("set_policy", "mirrored", "^mirrored$", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        ctl("set_policy", "full", "^to\\.", "{\"max-length\":1,\"overflow\":\"reject-publish\"}");
        blockShovels();

        int before = confirmed.size();
        List<Future<?>> publishers = startPublishers();
        await().atMost(PATIENCE).until(() -> confirmed.size() > before + 1_000);
        ctl("set_disk_free_limit", "1000000GB");
        await().atMost(PATIENCE).until(() -> ctl("status").contains("Free disk space alarm"));
        alarm.countDown();
        Future<?> restore = threads.submit(() -> ctl("restore", backup(), "--timeout", "240"));
        await().atMost(PATIENCE)
                .until(() -> !alarms.isEmpty() && ctl("list_queues", "name").contains("saved"));
        // Now the restore and all publishers go on at the same moment.
        ctl("set_disk_free_limit", "1");
        for (Future<?> each : publishers) {
            each.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        restore.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        ctl("clear_policy", "full");

        consumeAll();
        for (int node = 1; node <= 3; node++) {
            assertThat(cluster.isUsable(node)).as("node %d runs", node).isTrue();
        }
        System.out.printf(
                "%d confirmed, %d bodies refused for now, alarms: %s%n", confirmed.size(), refusals.get(), alarms);
    }

    private String ctl(String... words) throws Exception {
        Cluster.Output output = cluster.ctl(1, words);
        assertThat(output.code()).as(output.err()).isZero();
        return output.out();
    }

    private String backup() {
        return directory.resolve("backup").toString();
    }

    private void saveAQueue() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare("saved", true, false, false, null);
            publish(connection, "saved", 400, 100 * KIB);
            publish(connection, "saved", 1, 15 * MIB);
            ctl("backup", backup());
            connection.createChannel().queueDelete("saved");
        }
    }

    /** Every second one reads its source over AMQP, as from another broker. */
    private void blockShovels() throws Exception {
        try (Connection connection = cluster.connect(2)) {
            ControlApi api = new ControlApi(cluster);
            Channel channel = connection.createChannel();
            for (int i = 0; i < SHOVELS; i++) {
                channel.queueDeclare("from." + i, true, false, false, null);
                channel.queueDeclare("to." + i, true, false, false, null);
                publish(connection, "from." + i, 10, i % 5 < 2 ? MIB : 100 * KIB);
                String source = i % 2 == 0 ? "amqp://" : "amqp://127.0.0.1:" + cluster.amqpPort(2);
                String shovel =
                        "{'value':{'src-uri':'%s','src-queue':'from.%d','dest-uri':'amqp://','dest-queue':'to.%d'}}"
                                .formatted(source, i, i);
                api.send(1, "PUT", "/parameters/shovel/%2F/s" + i, shovel);
            }
            await().atMost(PATIENCE)
                    .until(() -> api.get(1, "/shovels").toString().split("\"blocked\"", -1).length > SHOVELS);
        }
    }

    private List<Future<?>> startPublishers() throws Exception {
        try (Connection connection = cluster.connect(1)) {
            connection.createChannel().queueDeclare("mirrored", true, false, false, null);
        }
        List<Future<?>> publishers = new ArrayList<>();
        for (Load load : LOADS) {
            for (int i = 0; i < load.publishers; i++) {
                Connection connection = cluster.connect(1 + i % 3);
                connection.addBlockedListener(alarms::add, () -> {});
                publishers.add(threads.submit(() -> {
                    try (connection) {
                        publish(connection, "mirrored", load.messages, load.bytes);
                        alarm.await();
                        publish(connection, "mirrored", load.messages, load.bytes);
                    }
                    return null;
                }));
            }
        }
        return publishers;
    }

    /** Publishes until so many are confirmed: a large body may be refused while it waits for memory. */
    private void publish(Connection connection, String queue, int messages, int bytes) throws Exception {
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        List<Integer> sent = new ArrayList<>();
        try {
            for (int i = 0; i < messages; i++) {
                sent.add(ids.incrementAndGet());
                byte[] body = ByteBuffer.allocate(bytes).putInt(sent.get(i)).array();
                channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
            }
            assertThat(channel.waitForConfirms(PATIENCE.toMillis())).isTrue();
            confirmed.addAll(sent);
        } catch (ShutdownSignalException e) {
            if (!(e.getReason() instanceof AMQP.Channel.Close close)
                    || close.getReplyCode() != AMQP.CONTENT_TOO_LARGE) {
                throw e;
            }
            refusals.incrementAndGet();
            publish(connection, queue, messages, bytes);
        }
    }

    private void consumeAll() throws Exception {
        Set<Integer> missing = ConcurrentHashMap.newKeySet();
        missing.addAll(confirmed);
        List<String> queues = new ArrayList<>(List.of("mirrored", "saved"));
        for (int i = 0; i < SHOVELS; i++) {
            queues.add("to." + i);
        }
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            channel.basicQos(20, true);
            for (String queue : queues) {
                channel.basicConsume(
                        queue,
                        (tag, message) -> {
                            missing.remove(ByteBuffer.wrap(message.getBody()).getInt());
                            channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                        },
                        tag -> {});
            }
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(missing.size()).as("missing").isZero());
        }
    }
}
