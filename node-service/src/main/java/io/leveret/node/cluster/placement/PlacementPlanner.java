package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.metadata.ReplicaMove;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a queue should be, and the next safe step towards that. Pure: it reads the metadata and the policy, and
 * keeps no state. So it needs no special case for events between two steps. The wanted placement of an existing queue:
 *
 * <ul>
 *   <li>no mirroring: the leader where it is, no mirrors;
 *   <li>{@code all}: every live node; the replica of a node that is down stays, and catches up when the node returns;
 *   <li>{@code exactly n}: the leader, and the nodes that {@link ZoneAwareSelector} chooses. It prefers the target of a
 *       {@link ReplicaMove}, then the oldest mirrors in sync, then the oldest others. A mirror that is down does not count,
 *       unless {@code ha-replace-lost} is false. It stays until enough others are in sync;
 *   <li>{@code nodes}: the listed nodes that are live. If none is live but one may return, everything stays. If the
 *       cluster has none of them, only the leader stays.
 * </ul>
 *
 * <p>The order of steps: first add missing replicas. Then remove surplus ones, an in-sync replica only while more than
 * the wanted number are in sync, and a live one that has left the in-sync set only when all wanted ones are in it. Then
 * move the leader from an unwanted or draining node to a wanted mirror in sync.
 * Nothing happens while the queue has no leader, or while the leader may not commit yet. Otherwise an empty new replica
 * could be the only one left to promote. But a queue that {@linkplain QueuePlacement#waitsInVain waits in vain} gets a
 * leader by force, as soon as all its replicas are live to be compared.
 */
public final class PlacementPlanner {
    private PlacementPlanner() {}

    /**
     * The placement that a policy asks for, given the current metadata.
     *
     * @param nodes live nodes that should hold the queue, the preferred leader first
     * @param awaited nodes that are down and keep their replica
     * @param copies the number of replicas in sync above which a surplus one can be removed
     * @param leaving live replicas that give way to another zone or to a move. They serve until all wanted ones are in sync.
     */
    record DesiredPlacement(List<NodeName> nodes, Set<NodeName> awaited, int copies, List<NodeName> leaving) {
        DesiredPlacement(List<NodeName> nodes, Set<NodeName> awaited, int copies) {
            this(nodes, awaited, copies, List.of());
        }

        boolean wants(NodeName node) {
            return nodes.contains(node);
        }
    }

    /** The next step of a queue. Null when the placement is as wanted, or when a mirror must first come into sync. */
    public static @Nullable PlacementStep next(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy) {
        NodeName leader = queue.leader();
        if (queue.waitsInVain() && queue.nodes().stream().allMatch(loads::canHold)) {
            return new PlacementStep.Force();
        }
        if (leader == null || !queue.isOpened()) {
            return null;
        }
        DesiredPlacement wish = wish(loads, queue, leader, policy);
        for (NodeName node : wish.nodes()) {
            if (queue.replica(node) == null) {
                return new PlacementStep.Add(node);
            }
        }
        NodeName surplus = surplus(loads, queue, wish);
        if (surplus != null) {
            return new PlacementStep.Remove(surplus);
        }
        NodeName next = betterLeader(loads, leader, wish, queue.inSync());
        return next == null ? null : new PlacementStep.Lead(next);
    }

    /** The placement of the queue when all its new mirrors are in sync: the leader first, nodes that are down last. */
    public static List<NodeName> target(PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy) {
        NodeName leader = queue.leader();
        if (leader == null) {
            return queue.nodes();
        }
        DesiredPlacement wish = wish(loads, queue, leader, policy);
        NodeName next = betterLeader(loads, leader, wish, wish.nodes());
        Set<NodeName> nodes = new LinkedHashSet<>();
        nodes.add(next == null ? leader : next);
        nodes.addAll(wish.nodes());
        nodes.addAll(wish.awaited());
        return List.copyOf(nodes);
    }

    /** The node among these that would take over from the leader; null if the leader stays. */
    public static @Nullable NodeName successor(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy, List<NodeName> inSync) {
        NodeName leader = queue.leader();
        return leader == null ? null : betterLeader(loads, leader, wish(loads, queue, leader, policy), inSync);
    }

    /**
     * Whether the leader must copy its backlog, even with manual synchronisation. A move needs that. So does a surplus replica
     * after a lossy promotion: none is removed while one is abandoned, and a replica stays abandoned until it has all messages.
     */
    public static boolean needsSync(PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy) {
        NodeName leader = queue.leader();
        if (leader == null || policy == null || !hasLateMirror(loads, queue)) {
            return false;
        }
        if (queue.abandoned().isEmpty()) {
            ReplicaMove move = ReplicaMove.of(loads.image(), queue.incarnation());
            return move != null && isUnderWay(loads, queue, policy, move);
        }
        DesiredPlacement wish = wish(loads, queue, leader, policy);
        return !policy.isSyncAutomatic()
                && queue.abandoned().stream().allMatch(loads::canHold)
                && queue.nodes().stream()
                        .anyMatch(each -> loads.canHold(each)
                                && !wish.wants(each)
                                && !wish.leaving().contains(each));
    }

    static boolean hasLateMirror(PlannedLoads loads, QueuePlacement queue) {
        return queue.replicas().stream().anyMatch(each -> !each.isInSync() && loads.canHold(each.node()));
    }

    /** Whether the steps of the queue lead to the end of this move, which is recorded in the metadata. */
    static boolean isUnderWay(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy, ReplicaMove move) {
        NodeName leader = queue.leader();
        if (leader == null
                || queue.replica(move.from()) == null
                || !queue.abandoned().isEmpty()) {
            return false;
        }
        DesiredPlacement wish = wish(loads, queue, leader, policy);
        return wish.wants(move.to())
                && !wish.wants(move.from())
                && !wish.awaited().contains(move.from());
    }

    static DesiredPlacement wish(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, @Nullable MirroringPolicy policy) {
        if (policy == null) {
            return alone(loads, queue, leader);
        }
        return switch (policy.mode()) {
            case ALL -> all(loads, queue);
            case EXACTLY -> exactly(loads, queue, leader, policy);
            case NODES -> listed(loads, queue, leader, policy.nodes());
        };
    }

    private static DesiredPlacement alone(PlannedLoads loads, QueuePlacement queue, NodeName leader) {
        // A leader on a node that has become a witness should move if another replica can take over.
        NodeName only = loads.canHold(leader)
                ? leader
                : queue.inSync().stream().filter(loads::canHold).findFirst().orElse(leader);
        return new DesiredPlacement(List.of(only), Set.of(), 1);
    }

    private static DesiredPlacement all(PlannedLoads loads, QueuePlacement queue) {
        List<NodeName> nodes = Stream.concat(queue.nodes().stream(), loads.holders().stream())
                .filter(loads::canHold)
                .distinct()
                .toList();
        return new DesiredPlacement(nodes, Set.copyOf(down(loads, queue)), nodes.size());
    }

    private static DesiredPlacement exactly(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, MirroringPolicy policy) {
        int count = policy.count();
        Comparator<Replica> byUse = Comparator.comparing((Replica each) -> !queue.isLedBy(each.node()))
                .thenComparing(each -> !each.isInSync());
        List<NodeName> live = queue.replicas().stream()
                .filter(each -> loads.canHold(each.node()))
                .sorted(byUse) // the sort is stable, so the oldest comes first among equals
                .map(Replica::node)
                .toList();
        List<NodeName> present = live.subList(0, Math.min(count, live.size()));
        List<NodeName> down = down(loads, queue);
        int wanted = Math.max(present.size(), count - (policy.isLostReplaced() ? 0 : down.size()));
        int possible = Math.min(wanted, loads.holders().size());
        List<NodeName> awaited = down.subList(0, Math.min(down.size(), count - possible));

        List<NodeName> nodes = new ArrayList<>(loads.canHold(leader) ? List.of(leader) : List.of());
        List<NodeName> preferred = new ArrayList<>(live);
        ReplicaMove move = ReplicaMove.of(loads.image(), queue.incarnation());
        if (move != null && loads.canHold(move.to()) && queue.replica(move.from()) != null) {
            nodes.remove(move.from());
            preferred.remove(move.to());
            preferred.add(0, move.to());
            if (preferred.remove(move.from())) {
                preferred.add(move.from());
            }
        }
        List<NodeName> taken = Stream.concat(nodes.stream(), awaited.stream()).toList();
        nodes.addAll(ZoneAwareSelector.choose(loads, taken, preferred, possible - nodes.size()));
        List<NodeName> leaving =
                present.stream().filter(each -> !nodes.contains(each)).toList();
        return new DesiredPlacement(nodes, new LinkedHashSet<>(awaited), count, leaving);
    }

    private static DesiredPlacement listed(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, List<NodeName> listed) {
        List<NodeName> nodes = listed.stream().filter(loads::canHold).toList();
        List<NodeName> down = down(loads, queue);
        if (nodes.isEmpty()) {
            return listed.stream().noneMatch(loads::isHolderKnown)
                    ? alone(loads, queue, leader)
                    : new DesiredPlacement(
                            queue.nodes().stream().filter(loads::canHold).toList(),
                            Set.copyOf(down),
                            Integer.MAX_VALUE);
        }
        down.retainAll(listed);
        return new DesiredPlacement(nodes, Set.copyOf(down), nodes.size());
    }

    /** Nodes of the queue that are down and may return with their replica, the oldest first. */
    private static List<NodeName> down(PlannedLoads loads, QueuePlacement queue) {
        List<NodeName> down = new ArrayList<>(queue.nodes());
        down.removeIf(each -> loads.canHold(each) || !loads.isHolderKnown(each));
        return down;
    }

    /** The youngest replica that may be removed now, or null. All wanted replicas exist, in sync or not. */
    private static @Nullable NodeName surplus(PlannedLoads loads, QueuePlacement queue, DesiredPlacement wish) {
        if (!queue.abandoned().isEmpty()) {
            return null;
        }
        long inSync = queue.inSync().stream().filter(loads::canHold).count();
        long wantedInSync = wish.nodes().stream().filter(queue::isInSync).count();
        List<Replica> replicas = queue.replicas();
        for (int i = replicas.size() - 1; i >= 0; i--) {
            NodeName node = replicas.get(i).node();
            if (wish.wants(node) || queue.isLedBy(node) || wish.awaited().contains(node)) {
                continue;
            }
            boolean isSuperfluous;
            if (!loads.isHolderKnown(node)) {
                // A node that has become a witness never counts again, so its replica can go even if fewer than wanted
                // remain.
                int possible = wish.nodes().size() + wish.awaited().size();
                isSuperfluous = wantedInSync >= Math.min(wish.copies(), possible);
            } else if (!loads.canHold(node)) {
                isSuperfluous = wantedInSync >= wish.copies();
            } else if (replicas.get(i).isInSync()) {
                isSuperfluous = inSync > wish.copies();
            } else {
                // One that was in sync, or is leaving, has most messages and is back long before its successor.
                boolean mayReturn =
                        replicas.get(i).leftAt() > 0 || wish.leaving().contains(node);
                isSuperfluous = !mayReturn || wantedInSync == wish.nodes().size();
            }
            if (isSuperfluous) {
                return node;
            }
        }
        return null;
    }

    /** The replica that should lead instead, or null. */
    private static @Nullable NodeName betterLeader(
            PlannedLoads loads, NodeName leader, DesiredPlacement wish, List<NodeName> inSync) {
        List<NodeName> serving = new ArrayList<>(wish.nodes());
        if (!inSync.containsAll(wish.nodes())) {
            serving.addAll(wish.leaving());
        }
        boolean isWanted = serving.contains(leader);
        if (isWanted && !loads.isDraining(leader)) {
            return null;
        }
        List<NodeName> able = serving.stream().filter(inSync::contains).toList();
        Stream<NodeName> fit = able.stream().filter(each -> !each.equals(leader) && !loads.isDraining(each));
        if (isWanted) {
            // The node is being drained, so its queues spread over the others.
            return fit.min(Comparator.comparingInt(loads::leaders)).orElse(null);
        }
        return fit.findFirst().or(() -> able.stream().findFirst()).orElse(null);
    }
}
