package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.HaMode;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.metadata.ReplicaMove;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves that spread the replicas of {@code exactly} and quorum queues evenly over the nodes. No move puts a queue into
 * fewer zones. The plan also completes the moves that wait for a synchronisation. Pure. One thread.
 */
final class ReplicaBalancer {
    private final PlannedLoads loads;
    private final ToLongFunction<QueueName> weights;
    private final Map<NodeName, Long> held = new HashMap<>();
    private final List<ReplicaMove> moves = new ArrayList<>();
    private final List<PlannedQueue> queues = new ArrayList<>();
    private int unsettled;

    /** A queue, and its placement after the moves that are planned so far. */
    private static final class PlannedQueue {
        /** After the move that the queue is already waiting in, if any. */
        QueuePlacement before;

        QueuePlacement after;

        PlannedQueue(QueuePlacement before) {
            this.before = before;
            this.after = before;
        }
    }

    /** The parameters are those of {@link LeaderBalancer#plan}. */
    ReplicaBalancer(
            PlannedLoads loads,
            Collection<QueuePlacement> placements,
            Function<QueuePlacement, @Nullable MirroringPolicy> policies,
            ToLongFunction<QueueName> weights) {
        this.loads = loads;
        this.weights = weights;
        List<PlannedQueue> movable = new ArrayList<>();
        for (QueuePlacement placement : placements) {
            PlannedQueue queue = new PlannedQueue(placement);
            queues.add(queue);
            MirroringPolicy policy = policies.apply(placement);
            if (policy == null) {
                continue;
            }
            placement.nodes().forEach(node -> held.merge(node, weight(queue), Long::sum));
            if (policy.mode() == HaMode.EXACTLY) {
                if (settle(queue, policy)) {
                    movable.add(queue);
                } else {
                    unsettled++;
                }
            }
        }
        movable.sort(Comparator.comparingLong(each -> -weight(each)));
        int planned;
        do {
            planned = moves.size();
            movable.forEach(this::improve);
        } while (moves.size() > planned);
    }

    /** In the order in which each queue must make them. */
    List<ReplicaMove> moves() {
        return moves;
    }

    /** The placements after the moves. */
    List<QueuePlacement> result() {
        return queues.stream().map(each -> each.after).toList();
    }

    /** The number of queues that cannot move now, because a replica is missing, down or unsynchronised. */
    int unsettled() {
        return unsettled;
    }

    /** Plans the move that the queue is waiting in, if any. @return whether it then has its wanted replicas, all in sync */
    private boolean settle(PlannedQueue queue, MirroringPolicy policy) {
        QueuePlacement now = queue.before;
        NodeName leader = now.leader();
        if (leader == null || !now.isOpened() || !now.abandoned().isEmpty()) {
            return false;
        }
        PlacementPlanner.DesiredPlacement wish = PlacementPlanner.wish(loads, now, leader, policy);
        List<NodeName> coming =
                wish.nodes().stream().filter(each -> !now.isInSync(each)).toList();
        if (!coming.isEmpty() && !wish.leaving().isEmpty()) {
            move(queue, wish.leaving().get(0), coming.get(0));
            queue.before = queue.after;
        }
        List<NodeName> inSync = queue.after.inSync();
        return inSync.size() == queue.after.replicas().size()
                && inSync.size() == wish.nodes().size()
                && inSync.containsAll(wish.nodes());
    }

    /** Plans the queue's most useful move, if one is worth it. A replica moves once at most, so the planning ends. */
    private void improve(PlannedQueue queue) {
        List<NodeName> nodes = queue.after.nodes();
        long best = LeaderBalancer.leastGap(weight(queue));
        ReplicaMove found = null;
        // Mirrors come first, because clients do not notice their move.
        for (NodeName from : nodes.stream()
                .filter(queue.before::isInSync)
                .sorted(Comparator.comparing(queue.after::isLedBy))
                .toList()) {
            List<NodeName> staying =
                    nodes.stream().filter(each -> !each.equals(from)).toList();
            for (NodeName to : loads.holders()) {
                long gap = held.getOrDefault(from, 0L) - held.getOrDefault(to, 0L);
                if (gap > best
                        && !nodes.contains(to)
                        && queue.before.replica(to) == null
                        && !loads.isDraining(to)
                        && ZoneAwareSelector.sharing(loads, to, staying)
                                <= ZoneAwareSelector.sharing(loads, from, staying)) {
                    best = gap;
                    found = new ReplicaMove(queue.before.incarnation(), from, to);
                }
            }
        }
        if (found != null) {
            move(queue, found.from(), found.to());
        }
    }

    private void move(PlannedQueue queue, NodeName from, NodeName to) {
        QueuePlacement now = queue.after;
        moves.add(new ReplicaMove(now.incarnation(), from, to));
        held.merge(from, -weight(queue), Long::sum);
        held.merge(to, now.replica(to) == null ? weight(queue) : 0, Long::sum);
        List<Replica> replicas = new ArrayList<>(now.replicas());
        replicas.removeIf(each -> each.node().equals(from) || each.node().equals(to));
        replicas.add(new Replica(to, 0, 0, true, true, false));
        queue.after = new QueuePlacement(
                now.queue(),
                now.incarnation(),
                now.epoch(),
                now.isLedBy(from) ? to : now.leader(),
                now.version(),
                true,
                now.lossyEpoch(),
                false,
                replicas);
    }

    private long weight(PlannedQueue queue) {
        return weights.applyAsLong(queue.before.queue());
    }
}
