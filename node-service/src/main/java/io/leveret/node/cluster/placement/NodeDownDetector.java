package io.leveret.node.cluster.placement;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand.NodeDown;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the nodes that are recorded as live with those that are seen. For each recorded boot of a node:
 *
 * <pre>
 * unseen --seen--> seen --not seen any more--> due --reported--> unseen
 *   ^               '--this node sees no majority: it may be the one that was cut off--.
 *   '----------------------------------------------------------------------------------'
 * unseen --not seen for the grace, doubled by each report--> due
 * any --a later boot of the node is seen, or it says that it cannot serve--> due
 * </pre>
 *
 * <p>The grace counts only while this node is the Raft leader and the other one does not answer Raft. After a partition
 * a node can be elected before it sees who else is alive, because the parts of the cluster find each other one by one.
 *
 * <p>A node may be cut off from this node alone. After each report it returns with a NodeUp of its own. The doubled
 * grace makes such reports rare. Owned by the controller. Bound: one entry per node.
 */
final class NodeDownDetector {
    private static final int MAX_DOUBLINGS = 5;

    private final Liveness liveness;
    private final MetadataStore store;
    private final long graceNanos;
    private final Map<NodeName, NodeState> nodes = new HashMap<>();
    private boolean isAnyAbsent;

    private static final class NodeState {
        final long boot;
        /** It is seen, or has vanished while this node saw a majority. */
        boolean isSeen;

        boolean isAbsent;
        long absentSince;
        int reportCount;

        NodeState(long boot) {
            this.boot = boot;
        }
    }

    NodeDownDetector(Liveness liveness, MetadataStore store, Duration unseenGrace) {
        this.liveness = liveness;
        this.store = store;
        this.graceNanos = unseenGrace.toNanos();
    }

    /**
     * The nodes to report as down. Called often, even on nodes that report nothing, because it records who was seen.
     */
    List<NodeDown> findDownNodes(ClusterImage image, long now) {
        List<NodeDown> downNodes = new ArrayList<>();
        isAnyAbsent = false;
        nodes.keySet().retainAll(image.nodes().keySet());
        boolean seesMajority = seesMajority(image);
        for (ClusterNode node : image.nodes().values()) {
            if (isSelf(node)) {
                continue;
            }
            NodeState state = nodes.get(node.name());
            if (state == null || state.boot != node.boot()) {
                state = new NodeState(node.boot());
                nodes.put(node.name(), state);
            }
            if (checkNode(state, node, seesMajority, now)) {
                downNodes.add(new NodeDown(node.name(), node.boot()));
            }
        }
        return downNodes;
    }

    private boolean isSelf(ClusterNode node) {
        return node.name().equals(store.localNode());
    }

    private boolean seesMajority(ClusterImage image) {
        long seenCount = image.nodes().values().stream()
                .filter(node -> isSelf(node) || liveness.seenBoot(node.name()) != null)
                .count();
        return seenCount >= Majority.of(image.nodes().size());
    }

    private boolean checkNode(NodeState state, ClusterNode node, boolean seesMajority, long now) {
        Long seenBoot = liveness.seenBoot(node.name());
        if (seenBoot != null && seenBoot == node.boot()) {
            state.isSeen = true;
            state.isAbsent = false;
            state.reportCount = 0;
            return false;
        }
        if (!node.isLive()) {
            state.isSeen = false;
            state.isAbsent = false;
            return false;
        }
        isAnyAbsent = true;
        boolean isReplaced = seenBoot != null && seenBoot > node.boot();
        state.isSeen &= seesMajority;
        if (state.isSeen || isReplaced || liveness.isSuspended(node.name())) {
            return true;
        }
        if (!state.isAbsent || !store.isRaftLeader() || store.hasRecentResponseFrom(node.name())) {
            state.isAbsent = true;
            state.absentSince = now;
        }
        return now - state.absentSince >= graceNanos << Math.min(state.reportCount, MAX_DOUBLINGS);
    }

    /** Whether some node was recorded as live and not seen at the last check. */
    boolean isAnyAbsent() {
        return isAnyAbsent;
    }

    /** Whether a report is still right: the boot is recorded as live and is not seen. */
    boolean isStillAbsent(ClusterImage image, NodeDown report) {
        ClusterNode node = image.node(report.node());
        Long seenBoot = liveness.seenBoot(report.node());
        return node != null
                && node.isLive()
                && node.boot() == report.boot()
                && (seenBoot == null || seenBoot != report.boot());
    }

    /** Whether the report rests on more than silence, which this node's own pause would also cause. */
    boolean isExitConfirmed(NodeDown report) {
        return liveness.hasExited(report.node(), report.boot());
    }

    /** The node was recorded as down after a report. */
    void onReported(NodeDown report) {
        NodeState state = nodes.get(report.node());
        if (state != null && state.boot == report.boot()) {
            state.isSeen = false;
            state.isAbsent = false;
            state.reportCount++;
        }
    }
}
