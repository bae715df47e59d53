package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.model.PercentEncoding;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import io.leveret.system.harness.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Queues, AMQP, MQTT and STOMP connections, policies and nodes come and go. Whenever all queues are deleted, each node must need as
 * much memory, and as many threads, file handles and files, as at the first such moment. To run it for hours, use {@code
 * -Dchurn.minutes=120 -Dchurn.round.seconds=600}.
 */
@Tag("load")
@Order(Schedule.EARLY)
class ChurnIT {
    private static final Duration TIME = Duration.ofMinutes(Long.getLong("churn.minutes", 3));
    private static final Duration ROUND = Duration.ofSeconds(Long.getLong("churn.round.seconds", 60));
    private static final long SEED = Long.getLong("churn.seed", 1);
    private static final int NODES = 3;
    private static final List<Protocol> CLIENTS = List.of(
            Protocol.AMQP, Protocol.AMQP, Protocol.AMQP, Protocol.AMQP, Protocol.MQTT, Protocol.MQTT, Protocol.STOMP);
    private static final int MESSAGES = 40;
    /** The rest of a client after each connection. */
    private static final long REST_MILLIS = Long.getLong("churn.rest.millis", 1_000);

    /** A policy stays for ten seconds, and a node restarts in each round, or every five minutes. */
    private static final int STEPS_PER_RESTART = (int) Math.max(2, Math.min(30, ROUND.toSeconds() / 10));

    private static final long MIB = 1 << 20;
    private static final long MAX_HEAP_GROWTH = 24 * MIB;
    /** Classes that are loaded late, such as when the node first leads Raft. */
    private static final long WARM_UP_BYTES = 3 * MIB;
    /** Bounded caches, such as Raft's log, grow with each queue until they are full. */
    private static final long CACHED_BYTES_PER_QUEUE = 2 << 10;
    /** With fewer queues after the first measurement, a leak could hide in the allowance. */
    private static final long MIN_QUEUES = 300;

    private static final long MAX_RESIDENT_GROWTH = 64 * MIB;
    /** Pools start threads up to their size, and let them go when they are idle. */
    private static final int MAX_THREADS_GROWTH = 15;

    private static final int MAX_HANDLES_GROWTH = 20;
    /** Logs are deleted in steps. */
    private static final int MAX_FILES_GROWTH = 20;

    private static final List<String> POLICIES = List.of(
            "{\"ha-mode\":\"all\"}",
            "{\"ha-mode\":\"exactly\",\"ha-params\":2}",
            "{\"ha-mode\":\"nodes\",\"ha-params\":[\"rabbit1@localhost\",\"rabbit3@localhost\"]}",
            "{\"max-length\":30}");

    private final AtomicLong queues = new AtomicLong();
    private final AtomicLong confirmed = new AtomicLong();
    private final AtomicLong interrupted = new AtomicLong();
    /** The connections that did all their work in this round. */
    private final Map<Protocol, Integer> completed = new ConcurrentHashMap<>();
    /** Clients hold the read lock while they work. To measure, the test takes the write lock. */
    private final ReadWriteLock work = new ReentrantReadWriteLock(true);

    private volatile boolean isOver;

    private enum Protocol {
        AMQP,
        MQTT,
        STOMP
    }

    /** What one node needs. */
    private record Need(ClassHistogram heap, long residentBytes, long threads, long handles, long files) {
        static Need of(Cluster cluster, int node) throws Exception {
            Path process = Path.of("/proc/" + cluster.pid(node));
            return new Need(
                    ClassHistogram.of(cluster.pid(node)),
                    Footprint.resident(cluster.pid(node)),
                    count(Files.list(process.resolve("task"))),
                    count(Files.list(process.resolve("fd"))),
                    count(Files.walk(cluster.data(node))));
        }

        private static long count(Stream<Path> files) {
            try (files) {
                return files.count();
            }
        }

        /**
         * A short run handles too little data to reach {@link #MAX_HEAP_GROWTH}, so these limits follow the number of
         * queues. They hold only for a node that has not restarted.
         */
        void checkNoLeak(Need before, long queues) {
            long growth = heap.bytes() - before.heap.bytes();
            Map<String, Long> leaked = heap.leakedSince(before.heap, Math.max(queues / 4, MIN_QUEUES / 2));
            System.out.printf("after %d queues: %+,d bytes of heap, %s%n", queues, growth, leaked);
            assertThat(growth)
                    .as("heap growth after %d queues", queues)
                    .isLessThan(WARM_UP_BYTES + queues * CACHED_BYTES_PER_QUEUE);
            assertThat(leaked).as("objects that stay after %d queues", queues).isEmpty();
        }

        void checkFlat(Need before, String node) {
            assertThat(heap.bytes()).as("heap of %s", node).isLessThan(before.heap.bytes() + MAX_HEAP_GROWTH);
            assertThat(residentBytes)
                    .as("resident memory of %s", node)
                    .isLessThan(before.residentBytes + MAX_RESIDENT_GROWTH);
            assertThat(threads).as("threads of %s", node).isLessThanOrEqualTo(before.threads + MAX_THREADS_GROWTH);
            assertThat(handles).as("handles of %s", node).isLessThanOrEqualTo(before.handles + MAX_HANDLES_GROWTH);
            assertThat(files).as("files of %s", node).isLessThanOrEqualTo(before.files + MAX_FILES_GROWTH);
        }

        @Override
        public String toString() {
            return "heap %d MiB, resident %d MiB, %d threads, %d handles, %d files"
                    .formatted(heap.bytes() / MIB, residentBytes / MIB, threads, handles, files);
        }
    }

    @Test
    void churnLeavesNothingBehind() throws Exception {
        String heap = "-Xms256m -Xmx256m -XX:+AlwaysPreTouch";
        try (Cluster cluster = Cluster.start(
                "churn",
                NODES,
                Map.of(
                        "LEVERET_JAVA_OPTS",
                        heap,
                        "LEVERET_MQTT",
                        "true",
                        "LEVERET_STOMP",
                        "true",
                        "LEVERET_MQTT_MAX_SESSION_EXPIRY_SECONDS",
                        String.valueOf(ProtocolChurn.EXPIRY_SECONDS)))) {
            List<Thread> clients = IntStream.range(0, CLIENTS.size())
                    .mapToObj(each -> new Thread(
                            () -> work(cluster, CLIENTS.get(each), new Random(SEED + each)), "client-" + each))
                    .toList();
            clients.forEach(Thread::start);
            try {
                List<Need> first = List.of();
                long firstQueues = 0;
                long checkedQueues = 0;
                Random random = new Random(SEED - 1);
                Instant end = Instant.now().plus(TIME);
                for (int round = 0; Instant.now().isBefore(end) || checkedQueues < MIN_QUEUES; round++) {
                    disturb(cluster, random, round, Instant.now().plus(ROUND));
                    List<Need> now = measure(cluster);
                    System.out.printf(
                            "%s round %d: %d queues, %d messages confirmed, %d times interrupted, completed %s; %s%n",
                            Instant.now(), round, queues.get(), confirmed.get(), interrupted.get(), completed, now);
                    assertThat(completed).containsOnlyKeys(Protocol.values());
                    completed.clear();
                    if (first.isEmpty()) {
                        first = now;
                        firstQueues = queues.get();
                        continue;
                    }
                    long previousQueues = checkedQueues;
                    checkedQueues = queues.get() - firstQueues;
                    assertThat(checkedQueues).as("queues since the first round").isGreaterThan(previousQueues);
                    now.get(0).checkNoLeak(first.get(0), checkedQueues);
                    for (int node = 1; node <= NODES; node++) {
                        now.get(node - 1).checkFlat(first.get(node - 1), Cluster.name(node));
                    }
                }
            } finally {
                isOver = true;
                for (Thread each : clients) {
                    each.join();
                }
            }
        }
    }

    /** Changes the policy, and restarts nodes 2 and 3 in turn. Node 1 stays, so that a slow leak shows there. */
    private static void disturb(Cluster cluster, Random random, int round, Instant end) throws Exception {
        for (int step = 0; Instant.now().isBefore(end); step++) {
            cluster.policy("churn", "churn", POLICIES.get(random.nextInt(POLICIES.size())));
            Pause.millis(10_000);
            if (step % STEPS_PER_RESTART == STEPS_PER_RESTART / 2) {
                int node = 2 + (round + step / STEPS_PER_RESTART) % 2;
                if (random.nextBoolean()) {
                    cluster.kill(node);
                } else {
                    cluster.stop(node);
                }
                Pause.millis(1_000L * random.nextInt(15));
                cluster.restart(node);
            }
        }
    }

    private List<Need> measure(Cluster cluster) throws Exception {
        work.writeLock().lock();
        try {
            await().atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofSeconds(2))
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(deleteAll(cluster)).isZero());
            // Timers keep deleted objects in memory until they fire, which takes a minute at most.
            Pause.millis(70_000);
            List<Need> needs = new ArrayList<>();
            for (int node = 1; node <= NODES; node++) {
                needs.add(Need.of(cluster, node));
            }
            return needs;
        } finally {
            work.writeLock().unlock();
        }
    }

    /** Deletes the queues that interrupted clients have left. @return their number, plus that of the remaining MQTT client ids */
    private static int deleteAll(Cluster cluster) throws Exception {
        int left = 0;
        for (JsonNode queue : cluster.get("/api/queues/%2F")) {
            String name = queue.path("name").asString();
            if (name.equals("amq.mqtt.sessions")) {
                left += queue.path("messages").asInt(1);
            } else if (!name.equals("amq.mqtt.retained")) {
                cluster.api("DELETE", "/api/queues/%2F/" + PercentEncoding.encode(name), "");
                left++;
            }
        }
        return left;
    }

    private void work(Cluster cluster, Protocol protocol, Random random) {
        while (!isOver) {
            work.readLock().lock();
            try {
                runClient(cluster, protocol, random);
                completed.merge(protocol, 1, Integer::sum);
            } catch (IOException | TimeoutException | ShutdownSignalException e) {
                interrupted.incrementAndGet();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            } finally {
                work.readLock().unlock();
            }
            Pause.millis(random.nextLong(2 * REST_MILLIS + 1));
        }
    }

    private void runClient(Cluster cluster, Protocol protocol, Random random) throws Exception {
        int node = 1 + random.nextInt(NODES);
        if (protocol == Protocol.AMQP) {
            try (Connection connection = cluster.connect(node)) {
                for (int i = 0; i < 5; i++) {
                    use(connection, random);
                }
            }
            return;
        }
        String name = "churn-" + queues.incrementAndGet();
        if (protocol == Protocol.MQTT) {
            ProtocolChurn.useMqtt(cluster.mqttPort(node), name, random);
        } else {
            ProtocolChurn.useStomp(cluster.stompPort(node), name, random);
        }
        confirmed.addAndGet(ProtocolChurn.MESSAGES);
    }

    private void use(Connection connection, Random random) throws Exception {
        try (Channel channel = connection.createChannel()) {
            boolean isDurable = random.nextBoolean();
            boolean isExclusive = !isDurable && random.nextBoolean();
            String queue = "churn." + queues.incrementAndGet();
            channel.queueDeclare(queue, isDurable, isExclusive, false, Map.of("x-expires", 60_000));
            channel.queueBind(queue, "amq.topic", queue + ".#");
            channel.confirmSelect();
            AMQP.BasicProperties properties =
                    isDurable ? MessageProperties.MINIMAL_PERSISTENT_BASIC : MessageProperties.MINIMAL_BASIC;
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("amq.topic", queue + "." + i, properties, new byte[random.nextInt(2_000)]);
            }
            if (channel.waitForConfirms(60_000)) {
                confirmed.addAndGet(MESSAGES);
            }
            for (int i = random.nextInt(MESSAGES); i > 0; i--) {
                GetResponse response = channel.basicGet(queue, false);
                if (response != null && random.nextInt(10) > 0) {
                    channel.basicAck(response.getEnvelope().getDeliveryTag(), false);
                }
            }
            // Some clients forget to delete their queue, and it expires.
            if (random.nextInt(4) > 0) {
                channel.queueDelete(queue);
            }
        }
    }
}
