package io.leveret.node.control.timeline;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TemporaryQueues;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.QueueSet.Effect;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the events of the timeline in the changes of the metadata.
 *
 * <p>One command changes a node and all its queues. Every running node reports that, under the same id. Planned moves and
 * synchronisations take many commands, which only time joins into one event. So a single node reports those.
 *
 * <p>Pure. One thread. Bound: the queues that moved or synchronised within {@link #BURST_MILLIS_MAX}.
 */
final class ClusterEventDetector {
    static final long QUIET_MILLIS = 5_000;
    static final long BURST_MILLIS_MAX = 300_000;

    /** A command of the metadata, as it was applied. */
    record AppliedCommand(ClusterDelta delta, ClusterImage before, ClusterImage after, long timeMillis) {}

    record Event(String id, long order, long timeMillis, ClusterEvent kind, NodeName node, List<QueueSet> queues) {}

    private record Key(ClusterEvent kind, NodeName node) {}

    private static final class Burst {
        final Event first;
        final long beginMillis;
        final Map<QueueName, Effect> queues = new HashMap<>();
        long lastMillis;

        Burst(Event first, long beginMillis) {
            this.first = first;
            this.beginMillis = beginMillis;
        }
    }

    private final NodeName self;
    private final long boot;
    private final LongUnaryOperator orders;
    private final Map<Key, Burst> bursts = new LinkedHashMap<>();

    /** @param orders gives the order of an event that begins at a time */
    ClusterEventDetector(NodeName self, long boot, LongUnaryOperator orders) {
        this.self = self;
        this.boot = boot;
        this.orders = orders;
    }

    /** Whether a command may be part of an event. Declarations and deletions are not. */
    static boolean mayMatter(ClusterDelta delta) {
        return !delta.nodes().isEmpty()
                || delta.placements().stream().anyMatch(each -> each.before() != null && each.after() != null);
    }

    /**
     * The events that are complete with this command.
     *
     * @param nowMillis of a monotonic clock
     */
    List<Event> of(AppliedCommand step, long nowMillis) {
        // A node that starts, or was cut off, catches up with commands of which it does not know the time.
        if (!isRunningIn(step.before()) && !isRunningIn(step.after())) {
            return List.of();
        }
        if (step.delta().nodes().isEmpty()) {
            collect(step, nowMillis);
            return List.of();
        }
        List<Event> events = new ArrayList<>();
        for (NodeName node : new TreeSet<>(step.delta().nodes())) {
            ClusterEvent kind = change(step.before().node(node), step.after().node(node));
            if (kind != null) {
                events.add(event(step, kind, node, List.of()));
            }
        }
        Map<QueueName, Effect> queues = new HashMap<>();
        step.delta().promotions().forEach(each -> queues.put(each.queue(), effect(each)));
        step.delta().definitions().queuesDeleted().forEach(each -> queues.put(each.name(), Effect.DELETED));
        queues.keySet().removeIf(each -> !isLasting(step.before(), each));
        if (!queues.isEmpty() && !events.isEmpty()) {
            NodeName node = events.get(0).node();
            boolean isRecovery = step.after().isLive(node)
                    && step.delta().promotions().stream()
                            .allMatch(each -> each.from() == null || node.equals(each.to()));
            events.add(event(
                    step, isRecovery ? ClusterEvent.RECOVERY : ClusterEvent.FAILOVER, node, QueueSets.of(queues)));
        }
        return events;
    }

    private boolean isRunningIn(ClusterImage image) {
        ClusterNode own = image.node(self);
        return own != null && own.isLive() && own.boot() == boot;
    }

    private static @Nullable ClusterEvent change(@Nullable ClusterNode before, @Nullable ClusterNode after) {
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

    private static Effect effect(Promotion promotion) {
        return switch (promotion.kind()) {
            case CLEAN -> Effect.PROMOTED;
            case RECOVERED -> Effect.RECOVERED;
            case UNCLEAN -> Effect.UNCLEAN;
            case FORCED -> Effect.FORCED;
            case MOVED -> Effect.MOVED;
            case NONE -> Effect.LEADERLESS;
        };
    }

    private static boolean isLasting(ClusterImage image, QueueName name) {
        QueueDefinition queue = image.definitions().queue(name);
        return queue != null
                && !TemporaryQueues.includes(
                        queue.isExclusive(), queue.isDurable(), queue.isAutoDelete(), queue.arguments());
    }

    /** The data directory is part of the id, because another cluster has the same indexes. */
    private Event event(AppliedCommand step, ClusterEvent kind, NodeName node, List<QueueSet> queues) {
        ClusterNode known = step.after().node(node) == null
                ? step.before().node(node)
                : step.after().node(node);
        String identity = String.join(
                " ",
                step.after().generation() + "." + step.after().index(),
                kind.word(),
                node.value(),
                known == null ? "" : known.storeId() + "." + known.boot());
        String id = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8))
                .toString();
        return new Event(id, orders.applyAsLong(step.timeMillis()), step.timeMillis(), kind, node, queues);
    }

    private void collect(AppliedCommand step, long nowMillis) {
        Map<Key, Map<QueueName, Effect>> found = new LinkedHashMap<>();
        for (Promotion each : step.delta().promotions()) {
            NodeName node = each.from() == null ? each.to() : each.from();
            if (node != null) {
                found.computeIfAbsent(new Key(kind(each), node), key -> new HashMap<>())
                        .put(each.queue(), effect(each));
            }
        }
        for (ClusterDelta.PlacementChange each : step.delta().placements()) {
            if (each.before() != null && each.after() != null) {
                findMirrors(each.before(), each.after(), found);
            }
        }
        found.forEach((key, queues) -> {
            if (self.equals(reporter(step.after(), key.node()))) {
                Burst burst = bursts.computeIfAbsent(
                        key, absent -> new Burst(event(step, key.kind(), key.node(), List.of()), nowMillis));
                burst.queues.putAll(queues);
                burst.lastMillis = nowMillis;
            }
        });
    }

    private static ClusterEvent kind(Promotion promotion) {
        if (promotion.kind() == Promotion.Kind.MOVED) {
            return ClusterEvent.HANDOVER;
        }
        return promotion.from() == null ? ClusterEvent.RECOVERY : ClusterEvent.FAILOVER;
    }

    private static void findMirrors(
            QueuePlacement before, QueuePlacement after, Map<Key, Map<QueueName, Effect>> found) {
        for (Replica each : after.replicas()) {
            if (each.isInSync() && !before.isInSync(each.node()) && !after.isLedBy(each.node())) {
                found.computeIfAbsent(new Key(ClusterEvent.SYNC, each.node()), key -> new HashMap<>())
                        .put(after.queue(), Effect.SYNCHRONISED);
            }
            // A former mirror is merged at once, while the messages may be on the former leader.
            if (before.isAbandoned(each.node()) && after.abandoned().isEmpty()) {
                found.computeIfAbsent(new Key(ClusterEvent.MERGE, each.node()), key -> new HashMap<>())
                        .put(after.queue(), Effect.MERGED);
            }
        }
    }

    /** The node that started last, because a rolling upgrade has reached it first. If possible not the subject, which may be stopping. */
    private static @Nullable NodeName reporter(ClusterImage image, NodeName subject) {
        return image.nodes().values().stream()
                .filter(ClusterNode::isLive)
                .max(Comparator.comparing((ClusterNode each) -> !each.name().equals(subject))
                        .thenComparingLong(ClusterNode::upSince))
                .map(ClusterNode::name)
                .orElse(null);
    }

    boolean isCollecting() {
        return !bursts.isEmpty();
    }

    /** Ends the bursts that have paused, or have lasted too long. Queues that are gone by now do not count. */
    List<Event> ended(ClusterImage image, long nowMillis) {
        List<Event> events = new ArrayList<>();
        for (Key key : List.copyOf(bursts.keySet())) {
            Burst burst = Objects.requireNonNull(bursts.get(key));
            if (nowMillis >= burst.lastMillis + QUIET_MILLIS || nowMillis >= burst.beginMillis + BURST_MILLIS_MAX) {
                bursts.remove(key);
                burst.queues.keySet().removeIf(each -> !isLasting(image, each));
                if (!burst.queues.isEmpty()) {
                    Event first = burst.first;
                    events.add(new Event(
                            first.id(),
                            first.order(),
                            first.timeMillis(),
                            first.kind(),
                            first.node(),
                            QueueSets.of(burst.queues)));
                }
            }
        }
        return events;
    }
}
