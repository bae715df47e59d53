package io.leveret.system.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Runs a {@link Burst} on one broker with concurrent clients, and records where each message ends up. */
final class BurstRun implements AutoCloseable {
    private static final int MESSAGES = 10_000;
    private static final int CLIENTS = 4;
    private static final int MESSAGES_PER_CLIENT = MESSAGES / CLIENTS;
    /** RabbitMQ treats a channel with 200 unsent deliveries as busy, whatever its prefetch. */
    private static final int PREFETCH = 125;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Burst burst;
    private final String queue;
    private final String deadLetterQueue;
    private final List<Connection> connections = new ArrayList<>();
    private final Map<String, Integer> counts = new ConcurrentHashMap<>();
    private final Set<Integer> seen = ConcurrentHashMap.newKeySet();

    private BurstRun(Burst burst, String prefix) {
        this.burst = burst;
        this.queue = prefix + burst.name();
        this.deadLetterQueue = queue + ".dead";
    }

    /** Returns the number of messages for each outcome. The clients are spread over the first {@code nodes} nodes. */
    static Map<String, Integer> run(Burst burst, BrokerCluster cluster, int nodes, String queuePrefix)
            throws Exception {
        try (BurstRun run = new BurstRun(burst, queuePrefix)) {
            for (int i = 0; i < CLIENTS; i++) {
                run.connections.add(cluster.connect(1 + i % nodes));
            }
            return run.execute();
        }
    }

    private Map<String, Integer> execute() throws Exception {
        Channel channel = connections.get(0).createChannel();
        Map<String, Object> arguments = new HashMap<>(burst.arguments());
        arguments.putAll(Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", deadLetterQueue));
        channel.queueDeclare(queue, true, false, false, arguments);
        Channel deadLetters = connections.get(1).createChannel();
        deadLetters.queueDeclare(deadLetterQueue, true, false, false, Map.of());
        deadLetters.basicConsume(
                deadLetterQueue,
                true,
                (tag, letter) -> recordOutcome(
                        "dead-lettered: " + letter.getProperties().getHeaders().get("x-first-death-reason"),
                        letter.getBody()),
                tag -> {});
        int consumerCount = switch (burst.consumers()) {
            case NONE -> 0;
            case HOLDING -> MESSAGES / PREFETCH;
            case SETTLING -> CLIENTS;
        };
        for (int i = 0; i < consumerCount; i++) {
            consume(connections.get(i % CLIENTS).createChannel());
        }

        publishConcurrently();

        // Only a length limit without consumers leaves messages in the queue.
        int limit = consumerCount > 0 ? 0 : (int) arguments.getOrDefault("x-max-length", 0);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(seen.size())
                        .as("messages that have left %s: %s", queue, counts)
                        .isGreaterThanOrEqualTo(MESSAGES - limit));
        for (GetResponse got = channel.basicGet(queue, true); got != null; got = channel.basicGet(queue, true)) {
            recordOutcome("queued", got.getBody());
        }
        channel.queueDelete(queue);
        channel.queueDelete(deadLetterQueue);
        return new TreeMap<>(counts);
    }

    private void consume(Channel channel) throws IOException {
        int[] lastByPublisher = new int[CLIENTS];
        channel.basicQos(PREFETCH);
        channel.basicConsume(
                queue,
                (tag, delivery) -> {
                    int number = ByteBuffer.wrap(delivery.getBody()).getInt();
                    if (number < lastByPublisher[number / MESSAGES_PER_CLIENT]) {
                        counts.merge("out of order", 1, Integer::sum);
                    }
                    lastByPublisher[number / MESSAGES_PER_CLIENT] = number;
                    if (burst.consumers() == Burst.Consumers.HOLDING) {
                        recordOutcome("delivered", delivery.getBody());
                    } else if (number % 2 == 0) {
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                        recordOutcome("acked", delivery.getBody());
                    } else {
                        channel.basicReject(delivery.getEnvelope().getDeliveryTag(), false);
                    }
                },
                tag -> {});
    }

    private void publishConcurrently() throws Exception {
        List<Callable<Integer>> publishers = IntStream.range(0, CLIENTS)
                .<Callable<Integer>>mapToObj(client -> () -> publish(client))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            for (Future<Integer> confirmed : threads.invokeAll(publishers)) {
                counts.merge("confirmed", confirmed.get(), Integer::sum);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Publishes one client's share without waiting, and returns how many messages were confirmed. */
    private int publish(int client) throws Exception {
        Channel channel = connections.get(client).createChannel();
        NavigableSet<Long> pending = new ConcurrentSkipListSet<>();
        AtomicInteger confirmed = new AtomicInteger();
        channel.confirmSelect();
        channel.addConfirmListener(
                (tag, isMultiple) -> confirmed.addAndGet(remove(pending, tag, isMultiple)),
                (tag, isMultiple) -> remove(pending, tag, isMultiple));
        for (int i = 0; i < MESSAGES_PER_CLIENT; i++) {
            pending.add(channel.getNextPublishSeqNo());
            byte[] body = ByteBuffer.allocate(Integer.BYTES)
                    .putInt(client * MESSAGES_PER_CLIENT + i)
                    .array();
            channel.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
        }
        channel.waitForConfirms(TIMEOUT.toMillis());
        return confirmed.get();
    }

    private static int remove(NavigableSet<Long> pending, long tag, boolean isMultiple) {
        Set<Long> covered = pending.subSet(isMultiple ? 0 : tag, true, tag, true);
        int count = covered.size();
        covered.clear();
        return count;
    }

    private void recordOutcome(String outcome, byte[] body) {
        counts.merge(outcome, 1, Integer::sum);
        if (!seen.add(ByteBuffer.wrap(body).getInt())) {
            counts.merge("duplicated", 1, Integer::sum);
        }
    }

    @Override
    public void close() {
        connections.forEach(Connection::abort);
    }
}
