package io.leveret.node.control.timeline;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.QueueSet.Effect;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.DiskLoss;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Derives events for the cluster's timeline, such as failovers, from changes to the cluster metadata.
 *
 * <p>A node going up or down is a single metadata command that also covers its queues. Every running node reports that
 * event, under the same id. Leader moves and synchronisations span many commands, which can only be grouped by timing,
 * so only one node reports those.
 *
 * <p>Holds only the queues that changed within {@link #MAX_BURST_MILLIS}. Deterministic. Not thread-safe.
 */
final class ClusterEventDetector {
    static final long QUIET_MILLIS = 5_000;
    static final long MAX_BURST_MILLIS = 300_000;

    /** An applied metadata command, with snapshots of the cluster metadata before and after it. */
    record AppliedCommand(ClusterDelta delta, ClusterImage before, ClusterImage after, long timeMillis) {}

    record Event(
            String id,
            long order,
            long timeMillis,
            ClusterEvent kind,
            NodeName node,
            @Nullable String cause,
            List<QueueSet> queues) {}

    private record Key(
            ClusterEvent kind, NodeName node, @Nullable String cause) {
        Key(ClusterEvent kind, NodeName node) {
            this(kind, node, null);
        }
    }

    private static final class Burst {
        final Event first;
        final long startMillis;
        final Map<QueueName, Effect> queues = new HashMap<>();
        long lastMillis;

        Burst(Event first, long startMillis) {
            this.first = first;
            this.startMillis = startMillis;
        }
    }

    private final NodeName self;
    private final long boot;
    private final LongUnaryOperator nextOrder;
    private final Function<NodeName, String> evictionCauses;
    private final Map<Key, Burst> bursts = new LinkedHashMap<>();

    /** Queues that have lost a disk and still await a merge, which therefore does not restore all their messages. */
    private final Set<QueueName> lossyMerges = new HashSet<>();

    /**
     * @param nextOrder assigns the sort order to an event that starts at the given time
     * @param evictionCauses returns why this node last proposed to evict another node's mirrors
     */
    ClusterEventDetector(
            NodeName self, long boot, LongUnaryOperator nextOrder, Function<NodeName, String> evictionCauses) {
        this.evictionCauses = evictionCauses;
        this.self = self;
        this.boot = boot;
        this.nextOrder = nextOrder;
    }

    /** Whether a metadata change can contribute to a timeline event. Declaring or deleting a queue cannot. */
    static boolean isRelevant(ClusterDelta delta) {
        return !delta.nodes().isEmpty()
                || delta.placements().stream().anyMatch(change -> change.before() != null && change.after() != null);
    }

    /** Processes a metadata command, and returns the events that are ready to report. The time is monotonic. */
    List<Event> onCommand(AppliedCommand command, long nowMillis) {
        // Ignore commands replayed while catching up after a start or a partition, because their real time is unknown.
        if (!isRunningIn(command.before()) && !isRunningIn(command.after())) {
            return List.of();
        }
        if (command.delta().nodes().isEmpty()) {
            addToBursts(command, nowMillis);
            return List.of();
        }
        List<Event> events = new ArrayList<>();
        for (NodeName node : new TreeSet<>(command.delta().nodes())) {
            ClusterEvent kind =
                    classify(command.before().node(node), command.after().node(node));
            if (kind != null) {
                boolean isPlanned = command.delta().command() instanceof ClusterCommand.NodeLeaving;
                Key key = new Key(kind, node, isPlanned ? ClusterEvent.PLANNED_STOP : null);
                events.add(createEvent(command, key, List.of()));
            }
        }
        Map<QueueName, Effect> lost = findLosses(command);
        Map<QueueName, Effect> queues = new HashMap<>();
        command.delta().promotions().forEach(promotion -> queues.put(promotion.queue(), effectOf(promotion)));
        command.delta().definitions().queuesDeleted().forEach(queue -> queues.put(queue.name(), Effect.DELETED));
        queues.keySet().removeIf(queue -> lost.containsKey(queue) || !isLongLived(command.before(), queue));
        if (!queues.isEmpty() && !events.isEmpty()) {
            NodeName node = events.get(0).node();
            boolean isRecovery = command.after().isLive(node)
                    && command.delta().promotions().stream()
                            .allMatch(promotion -> promotion.from() == null || node.equals(promotion.to()));
            events.add(createEvent(
                    command,
                    new Key(isRecovery ? ClusterEvent.RECOVERY : ClusterEvent.FAILOVER, node),
                    QueueSets.summarise(queues)));
        }
        if (!lost.isEmpty() && !events.isEmpty()) {
            NodeName node = events.get(0).node();
            String cause = "The node " + DiskLoss.describeCause(command.after(), node) + ".";
            events.add(createEvent(command, new Key(ClusterEvent.LOSS, node, cause), QueueSets.summarise(lost)));
        }
        return events;
    }

    private Map<QueueName, Effect> findLosses(AppliedCommand command) {
        Map<QueueName, Effect> lost = new HashMap<>();
        for (DiskLoss loss : DiskLoss.in(command.delta(), command.after())) {
            if (isLongLived(command.before(), loss.queue())) {
                lost.put(loss.queue(), loss.isCertain() ? Effect.LOST : Effect.POSSIBLY_LOST);
            }
        }
        lossyMerges.addAll(lost.keySet());
        lossyMerges.removeIf(queue -> {
            QueuePlacement placement = command.after().placement(queue);
            return placement == null
                    || (placement.leader() != null
                            && placement.awaitedForMerge().isEmpty());
        });
        return lost;
    }

    private boolean isRunningIn(ClusterImage image) {
        ClusterNode localNode = image.node(self);
        return localNode != null && localNode.isLive() && localNode.boot() == boot;
    }

    private static @Nullable ClusterEvent classify(@Nullable ClusterNode before, @Nullable ClusterNode after) {
        if (after == null) {
            return before == null ? null : ClusterEvent.REMOVED;
        } else if (before == null) {
            return ClusterEvent.JOINED;
        } else if (!before.storeId().equals(after.storeId())) {
            return ClusterEvent.WIPED;
        } else if (before.isLive() != after.isLive()) {
            return after.isLive() ? ClusterEvent.RETURNED : ClusterEvent.DOWN;
        }
        return before.boot() == after.boot() ? null : ClusterEvent.RESTARTED;
    }

    private static Effect effectOf(Promotion promotion) {
        return switch (promotion.kind()) {
            case CLEAN -> Effect.PROMOTED;
            case RECOVERED -> Effect.RECOVERED;
            case UNCLEAN -> Effect.UNCLEAN;
            case FORCED -> Effect.FORCED;
            case MOVED -> Effect.MOVED;
            case NONE -> Effect.LEADERLESS;
        };
    }

    private static boolean isLongLived(ClusterImage image, QueueName name) {
        QueueDefinition queue = image.definitions().queue(name);
        return queue != null
                && !TemporaryQueues.includes(
                        queue.isExclusive(), queue.isDurable(), queue.isAutoDelete(), queue.arguments());
    }

    /** Creates an event. Its id includes the node's store id, because log indexes are not unique across clusters. */
    private Event createEvent(AppliedCommand command, Key key, List<QueueSet> queues) {
        ClusterEvent kind = key.kind();
        NodeName node = key.node();
        ClusterNode recorded = command.after().node(node) == null
                ? command.before().node(node)
                : command.after().node(node);
        String identity = String.join(
                " ",
                command.after().generation() + "." + command.after().index(),
                kind.word(),
                node.value(),
                recorded == null ? "" : recorded.storeId() + "." + recorded.boot());
        String id = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8))
                .toString();
        return new Event(
                id, nextOrder.applyAsLong(command.timeMillis()), command.timeMillis(), kind, node, key.cause(), queues);
    }

    private void addToBursts(AppliedCommand command, long nowMillis) {
        Map<Key, Map<QueueName, Effect>> effects = new LinkedHashMap<>();
        for (Promotion promotion : command.delta().promotions()) {
            NodeName node = promotion.from() == null ? promotion.to() : promotion.from();
            if (node != null) {
                effects.computeIfAbsent(
                                new Key(eventKindOf(promotion), node, failoverCause(command)), key -> new HashMap<>())
                        .put(promotion.queue(), effectOf(promotion));
            }
        }
        for (ClusterDelta.PlacementChange change : command.delta().placements()) {
            if (change.before() != null && change.after() != null) {
                collectMirrorChanges(change.before(), change.after(), effects);
                collectEvictions(command.delta().command(), change.before(), change.after(), effects);
            }
        }
        effects.forEach((key, queues) -> {
            // Only the leader that proposed an eviction knows its cause.
            NodeName reporter = command.delta().command() instanceof ClusterCommand.Evict evict
                    ? evict.leader()
                    : chooseReporter(command.after(), key.node());
            if (self.equals(reporter)) {
                Burst burst = bursts.computeIfAbsent(
                        key, newKey -> new Burst(createEvent(command, key, List.of()), nowMillis));
                burst.queues.putAll(queues);
                burst.lastMillis = nowMillis;
            }
        });
    }

    private static ClusterEvent eventKindOf(Promotion promotion) {
        if (promotion.kind() == Promotion.Kind.MOVED) {
            return ClusterEvent.HANDOVER;
        }
        return promotion.from() == null ? ClusterEvent.RECOVERY : ClusterEvent.FAILOVER;
    }

    private static @Nullable String failoverCause(AppliedCommand applied) {
        ClusterCommand command = applied.delta().command();
        if (command instanceof ClusterCommand.TakeOver) {
            return "The node did not respond, so synchronised mirrors took over before it counted as down.";
        }
        return command instanceof ClusterCommand.Rebuild ? "The leader's replica failed. Its node logs why." : null;
    }

    private void collectEvictions(
            @Nullable ClusterCommand command,
            QueuePlacement before,
            QueuePlacement after,
            Map<Key, Map<QueueName, Effect>> effects) {
        for (NodeName node : before.mirrors()) {
            String cause = before.isInSync(node) && !after.isInSync(node) ? evictionCause(command, node) : null;
            if (cause != null) {
                effects.computeIfAbsent(new Key(ClusterEvent.EVICTION, node, cause), key -> new HashMap<>())
                        .put(after.queue(), Effect.EVICTED);
            }
        }
    }

    /** Returns why a command removes a mirror from the in-sync set, or null if it does not evict. */
    private @Nullable String evictionCause(@Nullable ClusterCommand command, NodeName node) {
        if (command instanceof ClusterCommand.Evict evict) {
            return "The node " + evictionCauses.apply(node) + ", as seen from " + evict.leader() + ".";
        } else if (command instanceof ClusterCommand.Shrink) {
            return "The mirrors missed the mirror deadline, or their replicas failed.";
        }
        return command instanceof ClusterCommand.Rebuild ? "A replica failed. Its node logs why." : null;
    }

    private void collectMirrorChanges(
            QueuePlacement before, QueuePlacement after, Map<Key, Map<QueueName, Effect>> effects) {
        for (Replica replica : after.replicas()) {
            if (replica.isInSync() && !before.isInSync(replica.node()) && !after.isLedBy(replica.node())) {
                effects.computeIfAbsent(new Key(ClusterEvent.SYNC, replica.node()), key -> new HashMap<>())
                        .put(after.queue(), Effect.SYNCHRONISED);
            }
            // Report a merge only when the queue is complete again: the old leader may be last and hold the messages.
            if (before.awaitedForMerge().contains(replica.node())
                    && after.awaitedForMerge().isEmpty()) {
                // Neither the merge of what a lost disk left, nor the replacement of a failed replica, is reported.
                boolean isLossy = lossyMerges.remove(before.queue());
                Replica earlier = Objects.requireNonNull(before.replica(replica.node()));
                if (!isLossy && earlier.generation() == replica.generation()) {
                    effects.computeIfAbsent(new Key(ClusterEvent.MERGE, replica.node()), key -> new HashMap<>())
                            .put(after.queue(), Effect.MERGED);
                }
            }
        }
    }

    /**
     * Picks the node that reports an event: the most recently started one, which runs the newer release during a
     * rolling upgrade. Avoids {@code subject}, the node that the event concerns, because it may be stopping.
     */
    private static @Nullable NodeName chooseReporter(ClusterImage image, NodeName subject) {
        return image.nodes().values().stream()
                .filter(ClusterNode::isLive)
                .max(Comparator.comparing((ClusterNode node) -> !node.name().equals(subject))
                        .thenComparingLong(ClusterNode::upSince))
                .map(ClusterNode::name)
                .orElse(null);
    }

    boolean isCollecting() {
        return !bursts.isEmpty();
    }

    /** Returns one event per burst of related changes that has ended or timed out, omitting deleted queues. */
    List<Event> drainFinishedBursts(ClusterImage image, long nowMillis) {
        List<Event> events = new ArrayList<>();
        for (Key key : List.copyOf(bursts.keySet())) {
            Burst burst = Objects.requireNonNull(bursts.get(key));
            if (nowMillis >= burst.lastMillis + QUIET_MILLIS || nowMillis >= burst.startMillis + MAX_BURST_MILLIS) {
                bursts.remove(key);
                burst.queues.keySet().removeIf(queue -> !isLongLived(image, queue));
                if (!burst.queues.isEmpty()) {
                    Event first = burst.first;
                    events.add(new Event(
                            first.id(),
                            first.order(),
                            first.timeMillis(),
                            first.kind(),
                            first.node(),
                            first.cause(),
                            QueueSets.summarise(burst.queues)));
                }
            }
        }
        return events;
    }
}
