package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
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
 *   <li>{@code exactly n}: the leader, then the oldest mirrors in sync, then the oldest others. If these are too few,
 *       the live nodes with the fewest replicas are added. A mirror that is down does not count, unless
 *       {@code ha-replace-lost} is false. It stays until enough others are in sync;
 *   <li>{@code nodes}: the listed nodes that are live. If none is live but one may return, everything stays. If the
 *       cluster has none of them, only the leader stays.
 * </ul>
 *
 * <p>The order of steps: first add missing replicas. Then remove surplus ones, an in-sync replica only while more than
 * the wanted number are in sync. Then move the leader from an unwanted or draining node to a wanted mirror in sync.
 * Nothing happens while the queue has no leader, or while the leader may not commit yet. Otherwise an empty new replica
 * could be the only one left to promote. But a queue that {@linkplain QueuePlacement#waitsInVain waits in vain} gets a
 * leader by force, as soon as all its replicas are live to be compared.
 */
public final class MirrorPlacement {
    private MirrorPlacement() {}

    /**
     * The placement that a policy asks for, given the current metadata.
     *
     * @param nodes live nodes that should hold the queue, the preferred leader first
     * @param awaited nodes that are down and keep their replica
     * @param copies the number of replicas in sync above which a surplus one can be removed
     */
    record Wish(List<NodeName> nodes, Set<NodeName> awaited, int copies) {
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
        Wish wish = wish(loads, queue, leader, policy);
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
        Wish wish = wish(loads, queue, leader, policy);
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

    static Wish wish(PlannedLoads loads, QueuePlacement queue, NodeName leader, @Nullable MirroringPolicy policy) {
        if (policy == null) {
            return alone(loads, queue, leader);
        }
        return switch (policy.mode()) {
            case ALL -> all(loads, queue);
            case EXACTLY -> exactly(loads, queue, policy);
            case NODES -> listed(loads, queue, leader, policy.nodes());
        };
    }

    private static Wish alone(PlannedLoads loads, QueuePlacement queue, NodeName leader) {
        // A leader on a node that has become a witness should move if another replica can take over.
        NodeName only = loads.canHold(leader)
                ? leader
                : queue.inSync().stream().filter(loads::canHold).findFirst().orElse(leader);
        return new Wish(List.of(only), Set.of(), 1);
    }

    private static Wish all(PlannedLoads loads, QueuePlacement queue) {
        List<NodeName> nodes = Stream.concat(queue.nodes().stream(), loads.holders().stream())
                .filter(loads::canHold)
                .distinct()
                .toList();
        return new Wish(nodes, Set.copyOf(down(loads, queue)), nodes.size());
    }

    private static Wish exactly(PlannedLoads loads, QueuePlacement queue, MirroringPolicy policy) {
        int count = policy.count();
        Comparator<Replica> byUse = Comparator.comparing((Replica each) -> !queue.isLedBy(each.node()))
                .thenComparing(each -> !each.isInSync());
        List<NodeName> nodes = new ArrayList<>(queue.replicas().stream()
                .filter(each -> loads.canHold(each.node()))
                .sorted(byUse) // the sort is stable, so the oldest comes first among equals
                .map(Replica::node)
                .limit(count)
                .toList());
        List<NodeName> down = down(loads, queue);
        int missing = count - nodes.size() - (policy.isLostReplaced() ? 0 : down.size());
        loads.holders().stream()
                .filter(each -> queue.replica(each) == null)
                .sorted(loads.byReplicas())
                .limit(Math.max(0, missing))
                .forEach(nodes::add);
        Set<NodeName> awaited =
                new LinkedHashSet<>(down.subList(0, Math.max(0, Math.min(down.size(), count - nodes.size()))));
        return new Wish(nodes, awaited, count);
    }

    private static Wish listed(PlannedLoads loads, QueuePlacement queue, NodeName leader, List<NodeName> listed) {
        List<NodeName> nodes = listed.stream().filter(loads::canHold).toList();
        List<NodeName> down = down(loads, queue);
        if (nodes.isEmpty()) {
            return listed.stream().noneMatch(loads::isHolderKnown)
                    ? alone(loads, queue, leader)
                    : new Wish(
                            queue.nodes().stream().filter(loads::canHold).toList(),
                            Set.copyOf(down),
                            Integer.MAX_VALUE);
        }
        down.retainAll(listed);
        return new Wish(nodes, Set.copyOf(down), nodes.size());
    }

    /** Nodes of the queue that are down and may return with their replica, the oldest first. */
    private static List<NodeName> down(PlannedLoads loads, QueuePlacement queue) {
        List<NodeName> down = new ArrayList<>(queue.nodes());
        down.removeIf(each -> loads.canHold(each) || !loads.isHolderKnown(each));
        return down;
    }

    /** The youngest replica that may be removed now, or null. All wanted replicas exist, in sync or not. */
    private static @Nullable NodeName surplus(PlannedLoads loads, QueuePlacement queue, Wish wish) {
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
            } else {
                isSuperfluous = !replicas.get(i).isInSync() || inSync > wish.copies();
            }
            if (isSuperfluous) {
                return node;
            }
        }
        return null;
    }

    /** The replica that should lead instead, or null. */
    private static @Nullable NodeName betterLeader(
            PlannedLoads loads, NodeName leader, Wish wish, List<NodeName> inSync) {
        boolean isWanted = wish.wants(leader);
        if (isWanted && !loads.isDraining(leader)) {
            return null;
        }
        List<NodeName> able = wish.nodes().stream().filter(inSync::contains).toList();
        Stream<NodeName> fit = able.stream().filter(each -> !each.equals(leader) && !loads.isDraining(each));
        if (isWanted) {
            // The node is being drained, so its queues spread over the others.
            return fit.min(Comparator.comparingInt(loads::leaders)).orElse(null);
        }
        return fit.findFirst().or(() -> able.stream().findFirst()).orElse(null);
    }
}
