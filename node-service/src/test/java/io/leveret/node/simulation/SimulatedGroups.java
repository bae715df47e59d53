package io.leveret.node.simulation;

import io.leveret.model.definition.MessageGrouping;
import io.leveret.model.definition.MessageGrouping.Mode;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.BatchLimits;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.core.GroupMemory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The message groups of a run: the keys, the policy and its changes, and the leaders' internal limits. It has its own
 * random numbers, so other runs keep their schedules. {@link GroupOrderChecker} has the invariants.
 */
final class SimulatedGroups {
    private static final String ORDER = "order";
    private static final String TENANT = "tenant";
    private static final MessageGrouping ORDERED = new MessageGrouping(ORDER, Mode.ORDERED);
    private static final MessageGrouping FAIR = new MessageGrouping(ORDER, Mode.FAIR);

    /** The choices of a policy that changes. Null stands for no groups. */
    private static final List<MessageGrouping> POLICIES =
            Arrays.asList(null, ORDERED, ORDERED, FAIR, new MessageGrouping(TENANT, Mode.ORDERED));

    final GroupOrderChecker checker;
    final BatchLimits batches;
    final boolean hasPolicyChanges;

    /** Whether a leader's index has only its guaranteed memory, which holds a few of the long keys that are then used. */
    final boolean isShortOfMemory;

    private final SimulatedCluster cluster;
    private final Random random;
    private final int keyCount;
    private final boolean isPaging;
    private final Map<SimulatedReplica, MessageGrouping> applied = new HashMap<>();

    /** The current policy. Each leader is notified at its own moment. */
    private @Nullable MessageGrouping policy;

    private int seenDeliveries;

    SimulatedGroups(SimulatedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        checker = new GroupOrderChecker(cluster, this);
        hasPolicyChanges = random.nextInt(3) == 0;
        policy = hasPolicyChanges ? drawPolicy() : random.nextInt(6) == 0 ? FAIR : ORDERED;
        isShortOfMemory = random.nextInt(4) == 0;
        keyCount = isShortOfMemory ? 12 : List.of(1, 2, 3, 8).get(random.nextInt(4));
        isPaging = random.nextBoolean();
        batches = random.nextBoolean()
                ? BatchLimits.DEFAULT
                : new BatchLimits(tiny(), tiny(), tiny(), tiny(), tiny(), tiny(), tiny());
    }

    GroupMemory newMemory() {
        return new GroupMemory(isShortOfMemory ? 0 : Long.MAX_VALUE, () -> false);
    }

    private int tiny() {
        return 1 << random.nextInt(3);
    }

    private @Nullable MessageGrouping drawPolicy() {
        return POLICIES.get(random.nextInt(POLICIES.size()));
    }

    /** Adds the keys to a message's properties. Some messages have none, and a number is sometimes sent as text. */
    byte[] withKeys(byte[] properties) {
        Map<String, Object> keys = new TreeMap<>();
        if (random.nextInt(8) != 0) {
            int key = random.nextInt(keyCount);
            String padding = isShortOfMemory ? "-".repeat(MessageGrouping.MAX_KEY_LENGTH) : "";
            keys.put(ORDER, padding.isEmpty() && random.nextBoolean() ? key : padding + key);
        }
        if (hasPolicyChanges) {
            keys.put(TENANT, random.nextInt(2));
        }
        return MessageProperties.of(properties).toBuilder()
                .changeHeaders(Set.of(), keys)
                .toBytes();
    }

    static @Nullable String keyOf(Message message, String header) {
        return Objects.toString(MessageProperties.of(message).headers().get(header), null);
    }

    /** Messages with equal keys are in one group under every policy, so they keep their order. */
    static List<String> keysOf(Message message) {
        return Arrays.asList(keyOf(message, ORDER), keyOf(message, TENANT));
    }

    @Nullable
    MessageGrouping groupingOf(SimulatedReplica leader) {
        return applied.get(leader);
    }

    /**
     * Whether the queue is fair, and a consumer may have to wait for messages that do not fit into the index. They wait
     * only for the broker, which suspends the length limit for up to a minute.
     */
    boolean mayDeferLimit(SimulatedReplica leader) {
        return isShortOfMemory && FAIR.equals(groupingOf(leader));
    }

    /** Returns how many messages may still exceed the limit after that minute: those within the consumers' prefetch. */
    long maxCreditedCount(SimulatedReplica leader) {
        AtomicLong count = new AtomicLong();
        leader.node.executor.inside(() -> {
            if (leader.queue.demand(null).hasCapacity()) {
                leader.queue.statistics().consumers().stream()
                        .filter(consumer -> !consumer.isNoAck())
                        .forEach(consumer -> count.addAndGet(consumer.prefetch()));
            }
        });
        return count.get();
    }

    /** Returns the settings under the current policy, which the leader is about to apply. */
    QueueSettings nextSettings(SimulatedReplica leader) {
        applied.put(leader, policy);
        checker.onReindexing(leader);
        QueueSettings plain = cluster.queueSettings;
        return new QueueSettings(
                plain.maxLength(),
                plain.maxLengthBytes(),
                plain.overflow(),
                plain.isSingleActive(),
                0,
                plain.messageTtlMillis(),
                plain.expiresMillis(),
                plain.deadLetterReasons(),
                plain.isAtLeastOnce(),
                plain.deliveryLimit(),
                plain.isDelayQueue(),
                plain.retry(),
                plain.diagnosisPeriodMillis(),
                policy);
    }

    /** Ordered groups imply claims. */
    DuplicateSettings duplicateSettings() {
        DuplicateSettings plain = cluster.duplicates.settings;
        return policy != null && policy.isOrdered()
                ? new DuplicateSettings(DuplicateSettings.Claims.ALWAYS, plain.deduplication())
                : plain;
    }

    /**
     * The policy may change, bodies may leave memory, and the node's consumer works more than in other runs. A leader
     * often fails just after a delivery, while its latest events are not on disk.
     */
    void operate(SimulatedNode node, boolean isResting) {
        if (!isResting && random.nextBoolean()) {
            node.inBatch(() -> node.client().consume(cluster.now()));
        }
        SimulatedReplica leader = node.replica;
        if (leader == null || leader.queue == null) {
            return;
        }
        node.executor.inside(() -> checker.checkIfIdle(leader));
        if (isResting && mayDeferLimit(leader) && Limits.isTooLong(leader)) {
            node.executor.advanceMillis(1_000); // the run ends only when the limit applies again
            node.inBatch(() -> {});
        }
        if (hasPolicyChanges && !isResting && random.nextInt(25) == 0) {
            policy = drawPolicy();
        }
        if (!Objects.equals(policy, groupingOf(leader))) {
            cluster.trace(() -> "node " + node.number + " applies " + policy);
            node.inBatch(() -> {
                leader.queue.configure(duplicateSettings());
                leader.queue.configure(nextSettings(leader));
            });
        }
        if (isPaging && !isResting && random.nextInt(10) == 0) {
            node.inBatch(leader::freeMemory);
        }
        boolean isExposed = seenDeliveries < cluster.coverage.groupDeliveries
                && leader.leader.durable().compareTo(leader.state.end()) < 0;
        seenDeliveries = cluster.coverage.groupDeliveries;
        if (isExposed && !isResting && random.nextInt(6) == 0) {
            cluster.faults.restart(random.nextBoolean() ? List.of(node) : cluster.nodes);
        }
    }
}
