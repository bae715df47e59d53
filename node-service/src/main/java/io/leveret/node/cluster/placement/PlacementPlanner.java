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
 * Computes a queue's desired placement, and the next safe step towards it. It depends only on the metadata, the policy
 * and the {@link Reachability}, and keeps no state, so events between two steps need no special handling. The desired
 * placement of an existing queue is:
 *
 * <ul>
 * <li>no mirroring: the current leader, without mirrors;
 * <li>{@code all}: every live node. A node that is down keeps its replica, which catches up when the node returns;
 * <li>{@code exactly n}: the leader, and the nodes that {@link ZoneAwareSelector} chooses. It prefers the target of a
 *     {@link ReplicaMove}, then the oldest in-sync mirrors, then the oldest of the rest. A mirror that is down does not
 *     count, unless {@code ha-replace-lost} is false. It is kept until enough others are in sync;
 * <li>{@code nodes}: the listed nodes that are live. If none is live but one may return, nothing changes. If none is a
 *     cluster member, only the leader remains.
 * </ul>
 *
 * <p>Missing replicas are added first. Surplus replicas are removed next: an in-sync one only while more than the
 * desired number are in sync, and a live one that has left the in-sync set only once all desired replicas are in sync.
 * Finally, the leader moves from an undesired or draining node to a desired in-sync mirror, and from a node with a
 * broken link to one that all nodes reach. No step is taken while the queue has no leader or the leader may not commit
 * yet, because an empty new replica could otherwise become the only one left to promote. The exception is a queue that is
 * {@linkplain QueuePlacement#isStuckLeaderless stuck without a leader}: a promotion is forced as soon as all its
 * replicas are live and can be compared.
 */
public final class PlacementPlanner {
    private PlacementPlanner() {}

    /**
     * The placement that a policy requires, given the current metadata.
     *
     * @param nodes live nodes that should hold the queue, preferred leader first
     * @param awaitedNodes nodes that are down but keep their replica
     * @param requiredInSync the number of in-sync replicas above which a surplus replica may be removed
     * @param leavingNodes live nodes whose replica is being moved, by a rebalance or to another zone. They keep it
     *     until all desired replicas are in sync.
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

    /** Returns the queue's next step, or null if the placement is as desired or a mirror must synchronise first. */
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
        if (desired.nodes().stream().anyMatch(node -> queue.replica(node) == null)) {
            return nextAddition(loads, queue, leader, desired);
        }
        NodeName removable = findRemovable(loads, queue, desired);
        if (removable != null) {
            return new PlacementStep.Remove(removable);
        }
        NodeName newLeader = findBetterLeader(loads, leader, desired, queue.inSync());
        if (newLeader == null && loads.reachability().isPartitioned(leader)) {
            newLeader = findReachableLeader(loads, queue, desired);
        }
        return newLeader == null ? null : new PlacementStep.Lead(newLeader);
    }

    /** Chooses among the missing replicas. If no mirror will remain, the first new one becomes the successor. */
    private static PlacementStep.Add nextAddition(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, DesiredPlacement desired) {
        NodeName finalLeader =
                desired.includes(leader) ? leader : desired.nodes().get(0);
        if (queue.replica(finalLeader) == null) {
            return new PlacementStep.Add(finalLeader, null);
        }
        List<NodeName> missing = desired.nodes().stream()
                .filter(node -> queue.replica(node) == null)
                .toList();
        boolean keepsMirror = missing.size() < desired.nodes().size() - 1;
        return keepsMirror
                ? new PlacementStep.Add(missing.get(0), null)
                : new PlacementStep.Add(
                        MirrorOrder.of(loads, finalLeader, missing).get(0), finalLeader);
    }

    /** Returns a mirror that all nodes reach, and from which no other rule would move the leader again, or null. */
    private static @Nullable NodeName findReachableLeader(
            PlannedLoads loads, QueuePlacement queue, DesiredPlacement desired) {
        ReplicaMove move = ReplicaMove.of(loads.image(), queue.incarnation());
        return eligibleLeaders(loads, queue, desired)
                .filter(loads.reachability().fullyConnected()::contains)
                .filter(node -> move == null || !node.equals(move.from()))
                .min(Comparator.comparingInt(loads::leaderCount))
                .orElse(null);
    }

    /** Returns the mirrors that may take over from a leader which neither its policy nor a drain forces to move. */
    static Stream<NodeName> eligibleLeaders(PlannedLoads loads, QueuePlacement queue, DesiredPlacement desired) {
        return desired.nodes().stream()
                .filter(node -> !queue.isLedBy(node) && queue.isInSync(node))
                .filter(node -> !loads.isDraining(node) && !loads.reachability().isPartitioned(node));
    }

    /** Returns the queue's nodes once all new mirrors are in sync: the leader first, and nodes that are down last. */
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

    /** Returns the in-sync node that would take over from the leader, or null if the leader stays. */
    public static @Nullable NodeName successor(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy, List<NodeName> inSync) {
        NodeName leader = queue.leader();
        return leader == null
                ? null
                : findBetterLeader(loads, leader, desiredPlacement(loads, queue, leader, policy), inSync);
    }

    /**
     * Whether the leader must synchronise its mirrors even in manual sync mode. This is needed to complete a replica
     * move. It is also needed to remove a surplus replica after a failover that may have lost messages, because no
     * replica is then removed until every mirror has been merged and fully synchronised.
     */
    public static boolean needsSync(PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy) {
        NodeName leader = queue.leader();
        if (leader == null || policy == null || !hasLiveUnsyncedMirror(loads, queue)) {
            return false;
        }
        if (!queue.isMerging(loads.image()::isLive)) {
            ReplicaMove move = ReplicaMove.of(loads.image(), queue.incarnation());
            return move != null && isMoveInProgress(loads, queue, policy, move);
        }
        DesiredPlacement desired = desiredPlacement(loads, queue, leader, policy);
        return !policy.isSyncAutomatic()
                && queue.awaitedForMerge().stream().allMatch(loads::canHoldQueues)
                && queue.nodes().stream()
                        .anyMatch(node -> loads.canHoldQueues(node)
                                && !desired.includes(node)
                                && !desired.leavingNodes().contains(node));
    }

    static boolean hasLiveUnsyncedMirror(PlannedLoads loads, QueuePlacement queue) {
        return queue.replicas().stream()
                .anyMatch(replica -> !replica.isInSync() && loads.canHoldQueues(replica.node()));
    }

    /** Whether the requested replica move is unfinished, and still agrees with the queue's desired placement. */
    static boolean isMoveInProgress(
            PlannedLoads loads, QueuePlacement queue, @Nullable MirroringPolicy policy, ReplicaMove move) {
        NodeName leader = queue.leader();
        if (leader == null || queue.replica(move.from()) == null || queue.isMerging(loads.image()::isLive)) {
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
            return desiredUnmirrored(loads, queue, leader);
        }
        return switch (policy.mode()) {
            case ALL -> desiredForAll(loads, queue);
            case EXACTLY -> desiredForExactly(loads, queue, leader, policy);
            case NODES -> desiredForNodes(loads, queue, leader, policy.nodes());
        };
    }

    private static DesiredPlacement desiredUnmirrored(PlannedLoads loads, QueuePlacement queue, NodeName leader) {
        // A witness cannot hold queues. If the leader's node has become one, prefer another in-sync replica.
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
                .sorted(byPreference) // the sort is stable, so the oldest comes first in a tie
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
        nodes.addAll(ZoneAwareSelector.choose(loads, leader, fixedNodes, preferred, feasibleCount - nodes.size()));
        List<NodeName> leavingNodes =
                currentNodes.stream().filter(node -> !nodes.contains(node)).toList();
        return new DesiredPlacement(nodes, new LinkedHashSet<>(awaitedNodes), count, leavingNodes);
    }

    private static DesiredPlacement desiredForNodes(
            PlannedLoads loads, QueuePlacement queue, NodeName leader, List<NodeName> listed) {
        List<NodeName> nodes = listed.stream().filter(loads::canHoldQueues).toList();
        List<NodeName> downNodes = downNodes(loads, queue);
        if (nodes.isEmpty()) {
            return listed.stream().noneMatch(loads::isDataNode)
                    ? desiredUnmirrored(loads, queue, leader)
                    : new DesiredPlacement(
                            queue.nodes().stream().filter(loads::canHoldQueues).toList(),
                            Set.copyOf(downNodes),
                            Integer.MAX_VALUE);
        }
        downNodes.retainAll(listed);
        return new DesiredPlacement(nodes, Set.copyOf(downNodes), nodes.size());
    }

    /** Returns the queue's nodes that are down and may return with their replica, oldest first. */
    private static List<NodeName> downNodes(PlannedLoads loads, QueuePlacement queue) {
        List<NodeName> downNodes = new ArrayList<>(queue.nodes());
        downNodes.removeIf(node -> loads.canHoldQueues(node) || !loads.isDataNode(node));
        return downNodes;
    }

    /** Returns the newest removable replica, or null. All desired replicas must exist, but need not be in sync. */
    private static @Nullable NodeName findRemovable(
            PlannedLoads loads, QueuePlacement queue, DesiredPlacement desired) {
        if (queue.isMerging(loads.image()::isLive)) {
            return null;
        }
        long liveInSync = queue.inSync().stream().filter(loads::canHoldQueues).count();
        long desiredInSync = desired.nodes().stream().filter(queue::isInSync).count();
        List<Replica> replicas = queue.replicas();
        for (int i = replicas.size() - 1; i >= 0; i--) {
            NodeName node = replicas.get(i).node();
            if (desired.includes(node)
                    || queue.isLedBy(node)
                    || queue.isAbandoned(node)
                    || desired.awaitedNodes().contains(node)) {
                continue;
            }
            boolean isRemovable;
            if (!loads.isDataNode(node)) {
                // The node is now a witness and cannot hold queues, so accept fewer replicas than desired.
                int feasibleCount =
                        desired.nodes().size() + desired.awaitedNodes().size();
                isRemovable = desiredInSync >= Math.min(desired.requiredInSync(), feasibleCount);
            } else if (!loads.canHoldQueues(node)) {
                isRemovable = desiredInSync >= desired.requiredInSync();
            } else if (replicas.get(i).isInSync()) {
                isRemovable = liveInSync > desired.requiredInSync();
            } else {
                // Keep a lagging replica that has most of the messages: it catches up long before its replacement.
                boolean mayReturn =
                        replicas.get(i).leftAt() > 0 || desired.leavingNodes().contains(node);
                isRemovable = !mayReturn || desiredInSync == desired.nodes().size();
            }
            if (isRemovable) {
                return node;
            }
        }
        return null;
    }

    /** Returns the replica that should replace the leader, or null. */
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
        List<NodeName> synced = servingNodes.stream().filter(inSync::contains).toList();
        Stream<NodeName> candidates = synced.stream().filter(node -> !node.equals(leader) && !loads.isDraining(node));
        Comparator<NodeName> partitionedLast = Comparator.comparing(loads.reachability()::isPartitioned);
        if (isLeaderDesired) {
            // The node is draining, so spread its leaders over the other nodes.
            return candidates
                    .min(partitionedLast.thenComparingInt(loads::leaderCount))
                    .orElse(null);
        }
        return candidates
                .sorted(partitionedLast)
                .findFirst()
                .or(() -> synced.stream().findFirst())
                .orElse(null);
    }
}
