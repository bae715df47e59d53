package io.leveret.system.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Many clients with errors: channels that an error closes, and connections that break while they have an exclusive
 * queue and a consumer. Afterwards no node counts these objects. After a garbage collection the nodes have as many
 * objects of each class, and as many file handles, as before.
 */
@Tag("load")
class LeakIT {
    private static final int CHANNELS = Integer.getInteger("leak.channels", 20_000);
    private static final int CONNECTIONS = Integer.getInteger("leak.connections", 2_000);
    private static final int CLIENTS = 8;
    /** Raft keeps the last results for retries, and the last part of its log. Both are bounded. */
    private static final long MAX_HEAP_GROWTH = 48 << 20;

    /** Allows for statistics. A leak would keep an object for each channel or for each connection. */
    private static final long MAX_OBJECTS_GROWTH = CONNECTIONS / 10;

    private static final int MAX_HANDLES_GROWTH = 8;

    private static final AMQP.BasicProperties WRONG =
            new AMQP.BasicProperties.Builder().expiration("soon").build();

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start("leak", 2);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    /** The memory, the file handles and the number of objects of each class of a node. */
    private record Held(long heapBytes, long handles, ClassHistogram objects) {
        static Held of(long pid) throws Exception {
            return new Held(Footprint.of(pid).heapBytes(), handles(pid), ClassHistogram.of(pid));
        }

        /** The classes of which there are many more objects than before, with the growth. */
        Map<String, Long> grownSince(Held before) {
            return objects.leakedSince(before.objects, MAX_OBJECTS_GROWTH);
        }

        private static long handles(long pid) throws IOException {
            try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
                return open.count();
            }
        }
    }

    @Test
    void clientsWithErrorsLeakNothing() throws Exception {
        errors(CHANNELS / 10);
        disconnects(CONNECTIONS / 10);
        awaitNothing();
        List<Held> before = held();

        long start = System.nanoTime();
        errors(CHANNELS);
        long afterErrors = System.nanoTime();
        disconnects(CONNECTIONS);
        long afterDisconnects = System.nanoTime();
        awaitNothing();
        long end = System.nanoTime();
        System.out.printf(
                "%,d channels: %d ms; %,d connections: %d ms; all of it gone after %d ms%n",
                CHANNELS,
                (afterErrors - start) / 1_000_000,
                CONNECTIONS,
                (afterDisconnects - afterErrors) / 1_000_000,
                (end - afterDisconnects) / 1_000_000);

        // Timers keep closed consumers and publishers in memory until they fire, which takes a minute at most.
        // Each poll forces full collections on both nodes.
        await().atMost(Duration.ofSeconds(120))
                .pollInterval(Duration.ofSeconds(10))
                .untilAsserted(() -> {
                    List<Held> after = held();
                    for (int i = 0; i < before.size(); i++) {
                        System.out.printf(
                                "node %d: heap %,d before, %,d after%n",
                                i + 1, before.get(i).heapBytes(), after.get(i).heapBytes());
                        assertThat(after.get(i).grownSince(before.get(i)))
                                .as("objects that stay in memory")
                                .isEmpty();
                        assertThat(after.get(i).heapBytes())
                                .isLessThan(before.get(i).heapBytes() + MAX_HEAP_GROWTH);
                        assertThat(after.get(i).handles())
                                .isLessThanOrEqualTo(before.get(i).handles() + MAX_HANDLES_GROWTH);
                    }
                });
    }

    private static List<Held> held() throws Exception {
        return List.of(Held.of(cluster.pid(1)), Held.of(cluster.pid(2)));
    }

    private static void awaitNothing() {
        // The nodes must agree on the deletion of each queue.
        await().atMost(Duration.ofSeconds(180))
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(() -> {
                    JsonNode totals = cluster.get("/api/overview").path("object_totals");
                    for (String each : List.of("connections", "channels", "queues", "consumers")) {
                        assertThat(totals.path(each).asInt(-1)).as(each).isZero();
                    }
                });
    }

    /** Runs each client on its own thread. */
    private static void each(Callable<Void> client) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Future<Void>> all = threads.invokeAll(
                    Stream.generate(() -> client).limit(CLIENTS).toList());
            for (Future<Void> one : all) {
                one.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** An error that closes a channel. */
    private interface Fault {
        void on(Channel channel) throws IOException;
    }

    private static void errors(int count) throws Exception {
        List<Fault> faults = List.of(
                channel -> channel.basicAck(99, false),
                channel -> channel.basicPublish("amq.direct", "k", WRONG, new byte[1]),
                channel -> channel.basicConsume("amq.rabbitmq.reply-to", false, new DefaultConsumer(channel)),
                channel -> channel.exchangeDeclare("amq.mine", "direct"),
                channel -> channel.queueBind("nosuch", "", "k"));
        each(() -> {
            try (Connection connection = cluster.connect(1)) {
                for (int i = 0; i < count / CLIENTS; i++) {
                    Channel channel = connection.createChannel();
                    CountDownLatch closed = new CountDownLatch(1);
                    channel.addShutdownListener(cause -> closed.countDown());
                    try {
                        // The last error needs a response from the cluster, which takes longer.
                        faults.get(i % 20 == 0 ? 4 : i % 4).on(channel);
                    } catch (IOException | ShutdownSignalException e) {
                        assertThat(channel.isOpen()).isFalse();
                    }
                    assertThat(closed.await(30, TimeUnit.SECONDS)).isTrue();
                }
            }
            return null;
        });
    }

    private static void disconnects(int count) throws Exception {
        each(() -> {
            for (int i = 0; i < count / CLIENTS; i++) {
                List<Socket> sockets = new ArrayList<>();
                ConnectionFactory factory = new ConnectionFactory();
                factory.setPort(cluster.amqpPort(1 + i % 2));
                factory.setHost("127.0.0.1");
                factory.setAutomaticRecoveryEnabled(false);
                factory.setHandshakeTimeout(Cluster.HANDSHAKE_MILLIS);
                factory.setSocketConfigurator(sockets::add);
                Connection connection = factory.newConnection();
                Channel channel = connection.createChannel();
                String queue =
                        channel.queueDeclare("", false, true, false, Map.of()).getQueue();
                channel.basicConsume(queue, false, new DefaultConsumer(channel));
                channel.basicPublish("", queue, null, new byte[100]);
                sockets.get(0).setSoLinger(true, 0);
                sockets.get(0).close();
                connection.abort(1_000);
            }
            return null;
        });
    }
}
