package io.leveret.system.capacity;

import static io.leveret.system.capacity.MonitoredCluster.NODES;
import static io.leveret.system.capacity.MonitoredCluster.VICTIM;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/**
 * A backlog that three nodes accept without an alarm survives every rule on it. One mirrored backlog of small messages
 * passes from queue to queue, and each rule loses its leader on the way. No node may exit, no message may be lost, and a
 * bystander's confirms must continue.
 *
 * <pre>
 * expiring ─TTL─► overflowing ─max-length─► moving ─move─► retrying ─nack with a delay─► purge
 * </pre>
 *
 * The test prints the live heap per message. To run it with a larger backlog, use
 * {@code -Dbacklog.messages=5000000 -Dbacklog.heap=256m}.
 */
@Tag("load")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class BacklogRulesIT {
    private static final int MESSAGES = Integer.getInteger("backlog.messages", 1_500_000);
    private static final String HEAP = System.getProperty("backlog.heap", "128m");

    private static final String EXPIRING = "expiring";
    private static final String OVERFLOWING = "overflowing";
    private static final String MOVING = "moving";
    private static final String RETRYING = "retrying";

    private static final String MIRRORED = "'ha-mode':'all','ha-sync-mode':'automatic'";
    private static final int CONFIRM_EVERY = 5_000;
    private static final int PREFETCH = 2_000;
    private static final int NACK_EVERY = 500;

    /** A move that loses its node repeats its last batch. */
    private static final int MOVE_BATCH = 1_000;

    /** Covers an election and the full collections of the measurements, on a slow machine. */
    private static final long MAX_BYSTANDER_PAUSE_MILLIS = 20_000;

    private enum Target {
        HEALTHY,
        /** Its only node is down when the rule starts. */
        STOPPED
    }

    private final Map<Integer, Long> idleHeapBytes = new HashMap<>();
    private final long startNanos = System.nanoTime();
    private MonitoredCluster cluster;
    private Bystander bystander;

    @BeforeEach
    void start() throws Exception {
        // Unlike most tests, this one runs long enough to gain from the C2 compiler.
        cluster = new MonitoredCluster("rules", Map.of("LEVERET_JAVA_OPTS", "-XX:TieredStopAtLevel=4 -Xmx" + HEAP));
        bystander = new Bystander(cluster);
        for (int node : NODES) {
            idleHeapBytes.put(node, ClassHistogram.of(cluster.nodes.pid(node)).bytes());
        }
    }

    @AfterEach
    void stop() throws Exception {
        if (bystander != null) {
            bystander.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void expiryToAStoppedTarget() throws Exception {
        applyRules(Target.STOPPED, Target.HEALTHY, Target.HEALTHY);
    }

    @Test
    void overflowAndMoveToStoppedTargets() throws Exception {
        applyRules(Target.HEALTHY, Target.STOPPED, Target.STOPPED);
    }

    /** Takes a fraction of the time of the others. */
    @Test
    void retriesAndPurge() throws Exception {
        declare(RETRYING);
        setPolicy(RETRYING, MIRRORED);
        awaitInSync(RETRYING);
        publishBacklog(RETRYING, MessageProperties.MINIMAL_PERSISTENT_BASIC);
        measure("waiting");
        retryAndPurge();
    }

    private void applyRules(Target ofExpiry, Target ofOverflow, Target ofMove) throws Exception {
        fill();
        expire(ofExpiry);
        overflow(ofOverflow);
        move(ofMove);
        retryAndPurge();
    }

    private void retryAndPurge() throws Exception {
        retry();
        purge();
        bystander.verify();
        report("the longest pause of the bystander took " + bystander.longestPauseMillis() + " ms");
        assertThat(bystander.longestPauseMillis()).isLessThan(MAX_BYSTANDER_PAUSE_MILLIS);
    }

    /** Only the head of a queue expires, so a first message without a TTL holds back all others. */
    private void fill() throws Exception {
        declare(EXPIRING);
        setMirroredPolicy(EXPIRING, deadLetterTo(OVERFLOWING));
        AMQP.BasicProperties lasting = MessageProperties.MINIMAL_PERSISTENT_BASIC;
        try (Connection connection = cluster.nodes.connect(VICTIM)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("", EXPIRING, lasting, new byte[0]);
            channel.waitForConfirmsOrDie(60_000);
        }
        publishBacklog(EXPIRING, lasting.builder().expiration("1").build());
        measure("waiting, with a TTL");
    }

    private void publishBacklog(String queue, AMQP.BasicProperties properties) throws Exception {
        try (Connection connection = cluster.nodes.connect(VICTIM)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish(
                        "", queue, properties, ByteBuffer.allocate(8).putInt(i).array());
                if (i % CONFIRM_EVERY == 0 || i == MESSAGES - 1) {
                    channel.waitForConfirmsOrDie(60_000);
                }
            }
        }
        cluster.await(
                "the backlog itself raises no alarm",
                () -> assertThat(cluster.api.get(1, "/nodes"))
                        .noneMatch(node -> node.path("mem_alarm").asBoolean(true)));
    }

    private void expire(Target target) throws Exception {
        prepare(OVERFLOWING, target);
        try (Connection connection = cluster.nodes.connect(1)) {
            assertThat(connection.createChannel().basicGet(EXPIRING, true).getBody())
                    .isEmpty();
        }
        deadLetter(EXPIRING, OVERFLOWING, target);
    }

    private void overflow(Target target) throws Exception {
        measure("waiting");
        prepare(MOVING, target);
        setPolicy(OVERFLOWING, MIRRORED + ",'max-length':0," + deadLetterTo(MOVING));
        deadLetter(OVERFLOWING, MOVING, target);
    }

    private void deadLetter(String source, String destination, Target target) throws Exception {
        if (target == Target.STOPPED) {
            awaitDrained(source + " has no ready messages", () -> metric(source, "messages_ready"), 0);
            assertThat(metric(source, "messages")).isEqualTo(MESSAGES);
            measure("due in " + source + ", with a stopped target");
            cluster.restartVictim();
            // The limit holds back the rest until both queues can survive the kill.
            setMirroredPolicy(destination, limit());
            leadOnVictim(source);
            setPolicy(destination, MIRRORED);
        }
        killHalfWay(source);
        cluster.restartVictim();
        awaitDrained(source + " is empty", () -> metric(source, "messages"), 0);
        cluster.await(
                destination + " has each message once",
                () -> assertThat(metric(destination, "messages")).isEqualTo(MESSAGES));
        awaitInSync(source);
        leadOnVictim(destination);
        report(source + " has passed its messages to " + destination);
    }

    private void move(Target target) throws Exception {
        prepare(RETRYING, target);
        if (target == Target.STOPPED) {
            // The destination's limit ends this move, unless its absence does.
            startMove();
            cluster.restartVictim();
            cluster.await(
                    "the first move has ended",
                    () -> assertThat(cluster.api.get(1, path(MOVING) + "/moves"))
                            .noneMatch(move -> move.path("state").asString().equals("running")));
            setMirroredPolicy(RETRYING, limit());
            leadOnVictim(MOVING);
            setPolicy(RETRYING, MIRRORED);
        }
        startMove();
        killHalfWay(MOVING);
        // A move ends with its node.
        cluster.await("the queue has a new leader", () -> metric(MOVING, "messages"));
        startMove();
        cluster.restartVictim();
        awaitDrained(MOVING + " is empty", () -> metric(MOVING, "messages"), 0);
        report(MOVING + " has passed its messages to " + RETRYING);
    }

    private void startMove() throws Exception {
        cluster.api.send(1, "POST", path(MOVING) + "/moves", "{'action':'move','destination':'" + RETRYING + "'}");
    }

    /** Returns each message for a retry in a day, which also shows that none has been lost. */
    private void retry() throws Exception {
        setPolicy(RETRYING, MIRRORED + ",'delayed-retry-type':'all','delayed-retry-min':86400000");
        leadOnVictim(RETRYING);
        BitSet seen = new BitSet(MESSAGES);
        try (Connection connection = cluster.nodes.connect(VICTIM)) {
            Channel channel = connection.createChannel();
            long count = channel.messageCount(RETRYING);
            assertThat(count).isBetween((long) MESSAGES, MESSAGES + 2L * MOVE_BATCH);
            AtomicInteger received = new AtomicInteger();
            channel.basicQos(PREFETCH);
            channel.basicConsume(
                    RETRYING,
                    (tag, delivery) -> {
                        seen.set(ByteBuffer.wrap(delivery.getBody()).getInt());
                        long number = delivery.getEnvelope().getDeliveryTag();
                        if (number % NACK_EVERY == 0 || number == count) {
                            channel.basicNack(number, true, true);
                        }
                        received.incrementAndGet();
                    },
                    tag -> {});
            awaitDrained("all messages are delivered", () -> count - received.get(), 0);
        }
        assertThat(seen.nextClearBit(0)).as("the first lost message").isEqualTo(MESSAGES);
        measure("retrying");
        cluster.stopVictim(true);
        cluster.restartVictim();
        leadOnVictim(RETRYING);
        assertThat(metric(RETRYING, "messages_ready")).isZero();
        assertThat(metric(RETRYING, "messages")).isGreaterThanOrEqualTo(MESSAGES);
    }

    /** A purge is one event, so the kill follows it immediately, and the restart replays it. */
    private void purge() throws Exception {
        try (Connection connection = cluster.nodes.connect(1)) {
            Channel channel = connection.createChannel();
            assertThat(channel.queuePurge(RETRYING).getMessageCount()).isGreaterThanOrEqualTo(MESSAGES);
            cluster.stopVictim(true);
            // The response does not wait for the mirrors.
            channel.queuePurge(RETRYING);
        }
        cluster.restartVictim();
        awaitInSync(RETRYING);
        assertThat(metric(RETRYING, "messages")).isZero();
        measure("purged");
    }

    private void prepare(String destination, Target target) throws Exception {
        declare(destination);
        if (target == Target.HEALTHY) {
            setPolicy(destination, MIRRORED);
            awaitInSync(destination);
            moveLeader(destination, 2);
        } else {
            setPolicy(destination, limit());
            cluster.stopVictim(false);
        }
    }

    private void killHalfWay(String source) throws Exception {
        awaitDrained("half of " + source + " has left", () -> metric(source, "messages"), MESSAGES / 2);
        JsonNode queue = cluster.api.get(1, path(source));
        cluster.stopVictim(true);
        assertThat(queue.path("node").asString()).isEqualTo(Cluster.name(VICTIM));
        assertThat(queue.path("messages").asLong()).as("messages at the kill").isPositive();
        report("killed the leader of " + source + " with " + queue.path("messages") + " messages");
    }

    /** Waits until a number of messages has fallen to the goal. The timeout applies to each tenth of the backlog. */
    private void awaitDrained(String description, Callable<Long> remaining, long goal) {
        for (int tenths = 9; MESSAGES / 10L * tenths >= goal; tenths--) {
            long step = MESSAGES / 10L * tenths;
            cluster.await(description, () -> assertThat(remaining.call()).isLessThanOrEqualTo(step));
        }
    }

    private void declare(String queue) throws Exception {
        try (Connection connection = cluster.nodes.connect(VICTIM)) {
            connection.createChannel().queueDeclare(queue, true, false, false, null);
        }
    }

    private static String deadLetterTo(String queue) {
        return "'dead-letter-exchange':'','dead-letter-strategy':'at-least-once','dead-letter-routing-key':'%s'"
                .formatted(queue);
    }

    private static String limit() {
        return "'overflow':'reject-publish','max-length':" + MESSAGES / 50;
    }

    private void setMirroredPolicy(String queue, String keys) throws Exception {
        setPolicy(queue, MIRRORED + "," + keys);
        awaitInSync(queue);
    }

    private void setPolicy(String queue, String keys) throws Exception {
        String body = "{'pattern':'^%s$','apply-to':'queues','definition':{%s}}".formatted(queue, keys);
        cluster.api.send(1, "PUT", "/policies/%2F/" + queue, body);
    }

    private void leadOnVictim(String queue) {
        awaitInSync(queue);
        moveLeader(queue, VICTIM);
    }

    private void moveLeader(String queue, int node) {
        cluster.await(queue + " is led by node " + node, () -> {
            cluster.api.send(1, "PUT", path(queue) + "/leader", "{'node':'" + Cluster.name(node) + "'}");
            assertThat(cluster.api.get(1, path(queue)).path("node").asString(""))
                    .isEqualTo(Cluster.name(node));
            metric(queue, "messages");
        });
        awaitInSync(queue);
    }

    private void awaitInSync(String queue) {
        cluster.await(
                queue + " is in sync",
                () -> assertThat(cluster.api.get(1, path(queue)).path("synchronised_slave_nodes"))
                        .hasSize(NODES.size() - 1));
    }

    /** Fails while the queue has no leader that reports it. */
    private long metric(String queue, String name) throws IOException, InterruptedException {
        JsonNode value = cluster.api.get(1, path(queue)).path(name);
        assertThat(value.isNumber()).as("%s has %s", queue, name).isTrue();
        return value.asLong();
    }

    private static String path(String queue) {
        return "/queues/%2F/" + queue;
    }

    /** Prints what each running node has gained since it was idle. That includes the bodies in memory. */
    private void measure(String state) throws Exception {
        StringBuilder line = new StringBuilder(state + ":");
        for (int node : NODES) {
            if (cluster.nodes.isRunning(node)) {
                long bytes = ClassHistogram.of(cluster.nodes.pid(node)).bytes();
                double perMessage = (bytes - idleHeapBytes.getOrDefault(node, 0L)) / (double) MESSAGES;
                line.append(" node %d has %d MiB, %.1f bytes per message;".formatted(node, bytes >> 20, perMessage));
            }
        }
        report(line.toString());
    }

    private void report(String line) {
        System.out.printf("%4d s  %s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos), line);
    }
}
