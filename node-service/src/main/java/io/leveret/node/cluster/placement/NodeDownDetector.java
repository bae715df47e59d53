package io.leveret.node.cluster.placement;

import io.leveret.model.Backoff;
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
 * Detects nodes that the metadata lists as live but that are unreachable. Each node process has this state machine:
 *
 * <pre>
 * unseen --seen--> seen --no longer seen--> due --reported--> unseen
 *   ^               '--this node sees no majority, so it may be the isolated one--.
 *   '-----------------------------------------------------------------------------'
 * unseen --not seen for the grace period, which doubles with each report--> due
 * any --a later boot of the node is seen, or it reports that it cannot serve--> due
 * </pre>
 *
 * <p>The grace period runs only while this node is the Raft leader and the other node does not respond to Raft. After a
 * partition, a node can be elected before it sees which others are alive, because they reconnect one by one.
 *
 * <p>A node may be cut off from this node only. It then registers as live again each time it is reported as down, and
 * doubling the grace period keeps such reports rare. Owned by the placement controller. Holds one entry per node.
 */
final class NodeDownDetector {
    private static final int MAX_DOUBLINGS = 5;

    private final Liveness liveness;
    private final MetadataStore store;
    private final Backoff graceNanos;
    private final Map<NodeName, NodeState> nodes = new HashMap<>();
    private boolean isAnyAbsent;

    private static final class NodeState {
        final long boot;
        /** Whether the node is reachable, or became unreachable while this node could still reach a majority. */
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
        this.graceNanos = Backoff.ofDoublings(unseenGrace.toNanos(), MAX_DOUBLINGS);
    }

    /** Returns the nodes to report as down. Also called on Raft followers, to track which nodes are reachable. */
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
        return now - state.absentSince >= graceNanos.delay(state.reportCount);
    }

    /** Whether the last check found a node that the metadata lists as live, but that is unreachable. */
    boolean isAnyAbsent() {
        return isAnyAbsent;
    }

    /** Whether a node-down report is still valid: the metadata lists the process as live, but it is unreachable. */
    boolean isStillAbsent(ClusterImage image, NodeDown report) {
        ClusterNode node = image.node(report.node());
        Long seenBoot = liveness.seenBoot(report.node());
        return node != null
                && node.isLive()
                && node.boot() == report.boot()
                && (seenBoot == null || seenBoot != report.boot());
    }

    /** Whether the reported process has certainly exited. A timeout alone could be due to a pause of this node. */
    boolean isExitConfirmed(NodeDown report) {
        return liveness.hasExited(report.node(), report.boot());
    }

    /** Called when a node-down report from this detector has been applied to the metadata. */
    void onReported(NodeDown report) {
        NodeState state = nodes.get(report.node());
        if (state != null && state.boot == report.boot()) {
            state.isSeen = false;
            state.isAbsent = false;
            state.reportCount++;
        }
    }
}
