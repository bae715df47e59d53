package io.leveret.node.simulation;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.Deduplication;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.DuplicateSettings.Claims;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.Seams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The claims and deduplication keys of a run. It has its own random numbers, so other runs keep their schedules. */
final class SimulatedDuplicates {
    private static final String HEADER = "key";
    private static final int LARGE_WINDOW = 10_000;
    private static final int RECENT_KEYS = 6;

    final DuplicateSettings settings;
    private final Random random;

    private record Epoch(long incarnation, long number) {}

    /** By the epoch of a recovery: the lossy epoch before it. */
    private final Map<Epoch, Long> recoveries = new HashMap<>();

    private final Map<Object, List<MessageId>> idsByKey = new HashMap<>();
    /** The queued transient messages with the key of the persistent publish that is being accepted. */
    private List<MessageId> lessDurable = List.of();

    private int lastKey;

    SimulatedDuplicates(Random random, boolean alwaysClaims) {
        this.random = random;
        Claims claims = random.nextInt(3) == 0 && !alwaysClaims ? Claims.AFTER_MOVES : Claims.ALWAYS;
        settings = new DuplicateSettings(
                claims,
                switch (random.nextInt(6)) {
                    case 0 -> new Deduplication(HEADER, Deduplication.UNSET, Deduplication.UNSET);
                    case 1 -> new Deduplication(HEADER, 4, 500);
                    case 2, 3 -> new Deduplication(HEADER, LARGE_WINDOW, Deduplication.UNSET);
                    default -> null;
                });
    }

    /** Adds a key to a message's properties. Clients on all nodes often repeat a recent one. */
    byte[] withKey(byte[] properties) {
        if (settings.deduplication() == null) {
            return properties;
        }
        int key = random.nextInt(3) == 0 ? lastKey - random.nextInt(RECENT_KEYS) : ++lastKey;
        return MessageProperties.of(properties).toBuilder()
                .changeHeaders(Set.of(), Map.of(HEADER, key))
                .toBytes();
    }

    /** Consumers often keep their deliveries, so that they have something to claim. */
    boolean isStillWorking() {
        return random.nextInt(4) != 0;
    }

    /** Lets leaders review their reservations. */
    void letTimePass(SimulatedNode node) {
        if (random.nextInt(4) == 0) {
            node.executor.advanceMillis(random.nextInt(60));
            node.inBatch(() -> {});
        }
    }

    void onPromoted(Promotion promotion, QueuePlacement before, ClusterCommand command) {
        ClusterCommand.NodeUp up = DiskAccidents.upIn(command);
        if (promotion.kind() == Promotion.Kind.RECOVERED
                && (up == null || up.corruptQueues().isEmpty())) {
            recoveries.put(new Epoch(promotion.incarnation(), promotion.epoch()), before.lossyEpoch());
        }
    }

    long incompleteEpoch(ReplicaSet placement) {
        return placement.lossyEpoch() == placement.epoch()
                ? recoveries.getOrDefault(new Epoch(placement.incarnation(), placement.epoch()), placement.lossyEpoch())
                : placement.lossyEpoch();
    }

    static Object keyOf(Message message) {
        return MessageProperties.of(message).headers().get(HEADER);
    }

    /** A queued original must be as durable as its duplicate and, without a window, must not have expired. */
    void onDeduplicated(SimulatedReplica leader, Message message, MessageId originalId) {
        LiveMessage original = leader.state.queue().live().get(originalId);
        boolean isGone = original == null || original.expiresAtMillis() <= leader.node.executor.currentTimeMillis();
        if (isMoreDurable(message, original)
                || (isGone && !settings.deduplication().hasWindow())) {
            throw new Violation("I17 key " + keyOf(message) + " is dropped for " + originalId + ": " + original);
        }
    }

    private static boolean isMoreDurable(Message message, @Nullable LiveMessage original) {
        return original != null && message.isPersistent() && !original.isPersistent();
    }

    /** Called before the leader makes room for a publish, which may remove the earlier messages with its key. */
    void onAccepting(SimulatedReplica leader, Message message) {
        if (!idsByKey.isEmpty()) {
            Object key = List.of(leader.stream.incarnation(), keyOf(message));
            lessDurable = idsByKey.getOrDefault(key, List.of()).stream()
                    .filter(id ->
                            isMoreDurable(message, leader.state.queue().live().get(id)))
                    .toList();
        }
    }

    private boolean isOriginal(SimulatedReplica leader, MessageId id) {
        return Seams.knows(leader.state, id) && !lessDurable.contains(id);
    }

    /**
     * Within its window, a key is enqueued once, unless a purge or a lossy promotion has made the queue forget it. A
     * persistent copy may follow a transient one that is still queued.
     */
    void onAppended(SimulatedReplica leader, MessageId id, QueueEvent event) {
        Deduplication deduplication = settings.deduplication();
        if (event instanceof QueueEvent.Published published
                && deduplication != null
                && deduplication.cacheSize() == LARGE_WINDOW) {
            SimulatedCluster cluster = leader.node.cluster;
            Object key = List.of(leader.stream.incarnation(), keyOf(published.message()));
            List<MessageId> earlier = idsByKey.computeIfAbsent(key, none -> new ArrayList<>());
            boolean mayForget = cluster.hasQueueChanges
                    || cluster.ledger(leader.stream.incarnation()).lossyCount() > 0;
            if (!mayForget && earlier.stream().anyMatch(each -> isOriginal(leader, each))) {
                throw new Violation("I17 key " + key + " is enqueued as " + id + ", and was as " + earlier);
            }
            earlier.add(id);
        }
    }

    /** An in-sync replica has no key of a publish that was undone, lost or refused. */
    static void checkKeys(int node, ReplicaState state) {
        IdRangeSet known = Seams.known(state);
        state.queue().keys().retainIf(id -> {
            if (!known.contains(id)) {
                throw new Violation("I17 member " + node + " has the key of unknown " + id);
            }
            return true;
        });
    }
}
