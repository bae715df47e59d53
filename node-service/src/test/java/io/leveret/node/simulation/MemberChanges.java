package io.leveret.node.simulation;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.safety.AtRiskQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets nodes join a {@link SimulatedCluster}, leave it and be forgotten, between all other faults. A forgotten node may be
 * cut off and go on with what it knows. The metadata is one agreed log here: VoterChangeTest has Raft's part.
 */
final class MemberChanges {
    static final int MAX_NODES_EVER = 8;
    private static final int MIN_NODES = 2;
    private static final int MAX_NODES = 5;

    private final SimulatedCluster cluster;
    /** By node: the first image that does not have it any more. */
    private final Map<NodeName, Integer> removedAt = new HashMap<>();

    private boolean isLossAccepted;
    private boolean isOver;

    MemberChanges(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void step() {
        endRemoved();
        SimulatedNode node = cluster.nodes.get(cluster.random.nextInt(cluster.nodes.size()));
        switch (cluster.random.nextInt(400)) {
            case 0, 1 -> join();
            case 2 -> {
                cluster.metadata.command(new ClusterCommand.NodeLeaving(node.name, node.boot));
                cluster.metadata.command(new ClusterCommand.LeaveCluster(node.name));
            }
            case 3, 4 -> cluster.metadata.command(new ClusterCommand.LeaveCluster(node.name));
            case 5, 6, 7 -> cluster.metadata.command(new ClusterCommand.ForgetNode(node.name));
            case 8, 9, 10, 11, 12, 13 -> cluster.faults.addMissing();
            default -> {}
        }
    }

    /** One at a time, so that the metadata gives each node the number that it has here. */
    private void join() {
        int recorded = cluster.metadata.newest().nodes().size();
        int ever = cluster.allNodes.size();
        if (recorded + removedAt.size() == ever && recorded < MAX_NODES && ever < MAX_NODES_EVER) {
            SimulatedNode added = cluster.addNode();
            cluster.trace(() -> "JOIN " + added.number);
            added.applied = cluster.metadata.last();
            added.start();
            cluster.coverage.joins++;
        }
    }

    /** A node exits when it learns of its removal, and cannot start again. */
    private void endRemoved() {
        for (SimulatedNode each : List.copyOf(cluster.nodes)) {
            Integer at = removedAt.get(each.name);
            if (at != null && (isOver || !each.isAlive || each.applied >= at)) {
                if (each.isAlive) {
                    each.crash();
                }
                cluster.nodes.remove(each);
            }
        }
    }

    /** Whether the command gets into the log. An operator seldom forgets a node with the only copy. */
    boolean admits(ClusterCommand command) {
        if (command instanceof ClusterCommand.NodeUp up) {
            return !removedAt.containsKey(up.node());
        }
        NodeName node = removedBy(command);
        if (node == null) {
            return true;
        }
        ClusterImage image = cluster.metadata.newest();
        if (isOver || image.nodes().size() <= MIN_NODES || image.isLive(node)) {
            return false;
        }
        if (command instanceof ClusterCommand.LeaveCluster
                || AtRiskQueue.of(image, node).isEmpty()) {
            return true;
        }
        boolean isForced = cluster.random.nextInt(5) == 0;
        isLossAccepted |= isForced;
        return isForced;
    }

    private static @Nullable NodeName removedBy(ClusterCommand command) {
        if (command instanceof ClusterCommand.LeaveCluster leave) {
            return leave.node();
        }
        return command instanceof ClusterCommand.ForgetNode forget ? forget.node() : null;
    }

    /** The command has changed the metadata. */
    void applied(ClusterCommand command) {
        NodeName node = removedBy(command);
        if (node != null) {
            removedAt.put(node, cluster.metadata.last());
            cluster.coverage.leaves += command instanceof ClusterCommand.LeaveCluster ? 1 : 0;
            cluster.coverage.forgets += command instanceof ClusterCommand.ForgetNode ? 1 : 0;
        }
    }

    /** The members stay as they are from now on. */
    void end() {
        isOver = true;
        endRemoved();
    }

    /** Whether nothing has happened that excuses the loss of a confirmed persistent message. */
    boolean keepsAll() {
        return cluster.role == SimulatedCluster.Role.CHANGING
                && !isLossAccepted
                && !cluster.hasCorruption
                && !cluster.hasPolicyChanges;
    }
}
