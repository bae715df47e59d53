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
 *   <li>{@code desiredForAll}: every live node; the replica of a node that is down stays, and catches up when the node returns;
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
 * could be the only one left to promote. But a queue that {@linkplain QueuePlacement#isStuckLeaderless waits in vain} gets a
 * leader by force, as soon as all its replicas are live to be compared.
 */
public final class PlacementPlanner {
    private PlacementPlanner() {}

    /**
     * The placement that a policy asks for, given the current metadata.
     *
     * @param nodes live nodes that should hold the queue, the preferred leader first
     * @param awaitedNodes nodes that are down and keep their replica
     * @param requiredInSync the number of replicas in sync above which a surplus one can be removed
     * @param leavingNodes live replicas that give way to another zone or to a move. They serve until all wanted ones are in sync.
     */
    record DesiredPlacement(
            List<NodeName> nodes, Set<NodeName> awaitedNodes, int requiredInSync, List<NodeName> leavingNodes) {
        DesiredPlacement(List<NodeName> nodes, Set<NodeName> awaitedNodes, int requiredInSync) {
            this(nodes, awaitedNodes, requiredInSync, List.of());
        }

        boolean includes(NodeName node) {
            return nodes.contains(node);
        }
    }

    /** The next step of a queue. Null when the placement is as wanted, or when a mirror must first come into sync. */
    public static @Nullable PlacementStep nextStep(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy) {
        NodeName leader = queue.leader();
        if (queue.isStuckLeaderless() && queue.nodes().stream().allMatch(loads::canHoldQueues)) {
            return new PlacementStep.Force();
        }
        if (leader == null || !queue.isOpened()) {
            return null;
        }
        DesiredPlacement desired = desiredPlacement(loads, queue, leader, policy);
        for (NodeName node : desired.nodes()) {
            if (queue.replica(node) == null) {
                return new PlacementStep.Add(node);
            }
        }
        NodeName removable = findRemovableReplica(loads, queue, desired);
        if (removable != null) {
            return new PlacementStep.Remove(removable);
        }
        NodeName newLeader = findBetterLeader(loads, leader, desired, queue.inSync());
        return newLeader == null ? null : new PlacementStep.Lead(newLeader);
    }

    /** The placement of the queue when all its new mirrors are in sync: the leader first, nodes that are down last. */
    public static List<NodeName> targetNodes(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy) {
        NodeName leader = queue.leader();
        if (leader == null) {
            return queue.nodes();
        }
        DesiredPlacement desired = desiredPlacement(loads, queue, leader, policy);
        NodeName newLeader = findBetterLeader(loads, leader, desired, desired.nodes());
        Set<NodeName> nodes = new LinkedHashSet<>();
        nodes.add(newLeader == null ? leader : newLeader);
        nodes.addAll(desired.nodes());
        nodes.addAll(desired.awaitedNodes());
        return List.copyOf(nodes);
    }

    /** The node among these that would take over from the leader; null if the leader stays. */
    public static @Nullable NodeName successor(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy, List<NodeName> inSync) {
        NodeName leader = queue.leader();
        return leader == null
                ? null
                : findBetterLeader(loads, leader, desiredPlacement(loads, queue, leader, policy), inSync);
    }

    /**
     * Whether the leader must copy its backlog, even with manual synchronisation. A move needs that. So does a surplus replica
     * after a lossy promotion: none is removed while one is abandoned, and a replica stays abandoned until it has all messages.
     */
    public static boolean needsSync(PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy) {
        NodeName leader = queue.leader();
        if (leader == null || policy == null || !hasLiveUnsyncedMirror(loads, queue)) {
            return false;
        }
        if (queue.abandoned().isEmpty()) {
            ReplicaMove move = ReplicaMove.of(loads.image(), queue.incarnation());
            return move != null && isMoveInProgress(loads, queue, policy, move);
        }
        DesiredPlacement desired = desiredPlacement(loads, queue, leader, policy);
        return !policy.isSyncAutomatic()
                && queue.abandoned().stream().allMatch(loads::canHoldQueues)
                && queue.nodes().stream()
                        .anyMatch(node -> loads.canHoldQueues(node)
                                && !desired.includes(node)
                                && !desired.leavingNodes().contains(node));
    }

    static boolean hasLiveUnsyncedMirror(PlannedLoads loads, QueuePlacement queue) {
        return queue.replicas().stream()
                .anyMatch(replica -> !replica.isInSync() && loads.canHoldQueues(replica.node()));
    }

    /** Whether the steps of the queue lead to the end of this move, which is recorded in the metadata. */
    static boolean isMoveInProgress(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy, ReplicaMove move) {
        NodeName leader = queue.leader();
        if (leader == null
                || queue.replica(move.from()) == null
                || !queue.abandoned().isEmpty()) {
            return false;
        }
        DesiredPlacement desired = desiredPlacement(loads, queue, leader, policy);
        return desired.includes(move.to())
                && !desired.includes(move.from())
                && !desired.awaitedNodes().contains(move.from());
    }

    static DesiredPlacement desiredPlacement(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, @Nullable MirroringPolicy policy) {
        if (policy == null) {
            return desiredWithoutMirrors(loads, queue, leader);
        }
        return switch (policy.mode()) {
            case ALL -> desiredForAll(loads, queue);
            case EXACTLY -> desiredForExactly(loads, queue, leader, policy);
            case NODES -> desiredForNodes(loads, queue, leader, policy.nodes());
        };
    }

    private static DesiredPlacement desiredWithoutMirrors(PlannedLoads loads, QueuePlacement queue, NodeName leader) {
        // A leader on a node that has become a witness should move if another replica can take over.
        NodeName soleNode = loads.canHoldQueues(leader)
                ? leader
                : queue.inSync().stream()
                        .filter(loads::canHoldQueues)
                        .findFirst()
                        .orElse(leader);
        return new DesiredPlacement(List.of(soleNode), Set.of(), 1);
    }

    private static DesiredPlacement desiredForAll(PlannedLoads loads, QueuePlacement queue) {
        List<NodeName> nodes = Stream.concat(queue.nodes().stream(), loads.eligibleNodes().stream())
                .filter(loads::canHoldQueues)
                .distinct()
                .toList();
        return new DesiredPlacement(nodes, Set.copyOf(downNodes(loads, queue)), nodes.size());
    }

    private static DesiredPlacement desiredForExactly(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, MirroringPolicy policy) {
        int count = policy.count();
        Comparator<Replica> byPreference = Comparator.comparing((Replica replica) -> !queue.isLedBy(replica.node()))
                .thenComparing(replica -> !replica.isInSync());
        List<NodeName> live = queue.replicas().stream()
                .filter(replica -> loads.canHoldQueues(replica.node()))
                .sorted(byPreference) // the sort is stable, so the oldest comes first among equals
                .map(Replica::node)
                .toList();
        List<NodeName> currentNodes = live.subList(0, Math.min(count, live.size()));
        List<NodeName> downNodes = downNodes(loads, queue);
        int desiredCount = Math.max(currentNodes.size(), count - (policy.isLostReplaced() ? 0 : downNodes.size()));
        int feasibleCount = Math.min(desiredCount, loads.eligibleNodes().size());
        List<NodeName> awaitedNodes = downNodes.subList(0, Math.min(downNodes.size(), count - feasibleCount));

        List<NodeName> nodes = new ArrayList<>(loads.canHoldQueues(leader) ? List.of(leader) : List.of());
        List<NodeName> preferred = new ArrayList<>(live);
        ReplicaMove move = ReplicaMove.of(loads.image(), queue.incarnation());
        if (move != null && loads.canHoldQueues(move.to()) && queue.replica(move.from()) != null) {
            nodes.remove(move.from());
            preferred.remove(move.to());
            preferred.add(0, move.to());
            if (preferred.remove(move.from())) {
                preferred.add(move.from());
            }
        }
        List<NodeName> fixedNodes =
                Stream.concat(nodes.stream(), awaitedNodes.stream()).toList();
        nodes.addAll(ZoneAwareSelector.choose(loads, fixedNodes, preferred, feasibleCount - nodes.size()));
        List<NodeName> leavingNodes =
                currentNodes.stream().filter(node -> !nodes.contains(node)).toList();
        return new DesiredPlacement(nodes, new LinkedHashSet<>(awaitedNodes), count, leavingNodes);
    }

    private static DesiredPlacement desiredForNodes(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, List<NodeName> listedNodes) {
        List<NodeName> nodes = listedNodes.stream().filter(loads::canHoldQueues).toList();
        List<NodeName> downNodes = downNodes(loads, queue);
        if (nodes.isEmpty()) {
            return listedNodes.stream().noneMatch(loads::isDataNode)
                    ? desiredWithoutMirrors(loads, queue, leader)
                    : new DesiredPlacement(
                            queue.nodes().stream().filter(loads::canHoldQueues).toList(),
                            Set.copyOf(downNodes),
                            Integer.MAX_VALUE);
        }
        downNodes.retainAll(listedNodes);
        return new DesiredPlacement(nodes, Set.copyOf(downNodes), nodes.size());
    }

    /** Nodes of the queue that are down and may return with their replica, the oldest first. */
    private static List<NodeName> downNodes(PlannedLoads loads, QueuePlacement queue) {
        List<NodeName> downNodes = new ArrayList<>(queue.nodes());
        downNodes.removeIf(node -> loads.canHoldQueues(node) || !loads.isDataNode(node));
        return downNodes;
    }

    /** The youngest replica that may be removed now, or null. All wanted replicas exist, in sync or not. */
    private static @Nullable NodeName findRemovableReplica(
            PlannedLoads loads, QueuePlacement queue, DesiredPlacement desired) {
        if (!queue.abandoned().isEmpty()) {
            return null;
        }
        long liveInSyncCount =
                queue.inSync().stream().filter(loads::canHoldQueues).count();
        long desiredInSyncCount =
                desired.nodes().stream().filter(queue::isInSync).count();
        List<Replica> replicas = queue.replicas();
        for (int i = replicas.size() - 1; i >= 0; i--) {
            NodeName node = replicas.get(i).node();
            if (desired.includes(node)
                    || queue.isLedBy(node)
                    || desired.awaitedNodes().contains(node)) {
                continue;
            }
            boolean isRemovable;
            if (!loads.isDataNode(node)) {
                // A node that has become a witness never counts again, so its replica can go even if fewer than wanted
                // remain.
                int feasibleCount =
                        desired.nodes().size() + desired.awaitedNodes().size();
                isRemovable = desiredInSyncCount >= Math.min(desired.requiredInSync(), feasibleCount);
            } else if (!loads.canHoldQueues(node)) {
                isRemovable = desiredInSyncCount >= desired.requiredInSync();
            } else if (replicas.get(i).isInSync()) {
                isRemovable = liveInSyncCount > desired.requiredInSync();
            } else {
                // One that was in sync, or is leaving, has most messages and is back long before its successor.
                boolean mayReturn =
                        replicas.get(i).leftAt() > 0 || desired.leavingNodes().contains(node);
                isRemovable =
                        !mayReturn || desiredInSyncCount == desired.nodes().size();
            }
            if (isRemovable) {
                return node;
            }
        }
        return null;
    }

    /** The replica that should lead instead, or null. */
    private static @Nullable NodeName findBetterLeader(
            PlannedLoads loads, NodeName leader, DesiredPlacement desired, List<NodeName> inSync) {
        List<NodeName> servingNodes = new ArrayList<>(desired.nodes());
        if (!inSync.containsAll(desired.nodes())) {
            servingNodes.addAll(desired.leavingNodes());
        }
        boolean isLeaderDesired = servingNodes.contains(leader);
        if (isLeaderDesired && !loads.isDraining(leader)) {
            return null;
        }
        List<NodeName> inSyncNodes =
                servingNodes.stream().filter(inSync::contains).toList();
        Stream<NodeName> candidates =
                inSyncNodes.stream().filter(node -> !node.equals(leader) && !loads.isDraining(node));
        if (isLeaderDesired) {
            // The node is being drained, so its queues spread over the others.
            return candidates.min(Comparator.comparingInt(loads::leaderCount)).orElse(null);
        }
        return candidates.findFirst().or(() -> inSyncNodes.stream().findFirst()).orElse(null);
    }
}
