package io.leveret.admin.cluster;

import io.leveret.model.FailureTolerance;
import io.leveret.model.Majority;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Immutable snapshot of the nodes' states and the resulting health of the cluster. */
public final class ClusterState {
    private final List<NodeView> nodes;
    private final Map<String, Instant> downSince;
    private final List<String> down;
    private final List<String> paused;
    private final List<String> alarmed;
    private final List<BrokenLink> brokenLinks;
    private final Map<String, String> shortNames;
    private final boolean hasMajority;

    /** @param downSince by node name, when this admin saw the node go down */
    public ClusterState(List<NodeView> nodes, Map<String, Instant> downSince) {
        this.nodes = List.copyOf(nodes);
        this.downSince = Map.copyOf(downSince);
        this.down = names(nodes, node -> !node.isRunning());
        this.paused = names(nodes, node -> node.isRunning() && !isServing(node));
        this.alarmed = names(nodes, ClusterState::hasAlarm);
        this.brokenLinks = nodes.stream()
                .flatMap(node -> node.partitions().stream()
                        .map(peer -> BrokenLink.between(node.name(), peer, BrokenLink.LINK_DOWN)))
                .distinct()
                .toList();
        this.shortNames = ShortNames.of(names(nodes, node -> true));
        // After force_boot, absent nodes have no vote, so a serving Raft leader also counts as a majority.
        this.hasMajority = names(nodes, ClusterState::isServing).size() >= Majority.of(nodes.size())
                || nodes.stream().anyMatch(node -> node.isRaftLeader() && isServing(node));
    }

    public List<NodeView> nodes() {
        return nodes;
    }

    /** Returns a unique abbreviation of a node's name for narrow columns. Unknown names are returned unchanged. */
    public String shortName(String node) {
        return shortNames.getOrDefault(node, node);
    }

    /** Returns the nodes that do not respond. The cluster metadata may still list them as running. */
    public List<String> down() {
        return down;
    }

    /** Returns the running nodes that refuse clients because they have no majority or their disk hangs. */
    public List<String> paused() {
        return paused;
    }

    /** Returns the nodes with a memory or disk alarm. An alarm on any node blocks publishers cluster-wide. */
    public List<String> alarmed() {
        return alarmed;
    }

    /** The pairs of running nodes that cannot reach each other. */
    public List<BrokenLink> brokenLinks() {
        return brokenLinks;
    }

    /** Whether enough nodes are serving for the cluster to reach consensus. */
    public boolean hasMajority() {
        return hasMajority;
    }

    /** Whether the majority survives the loss of one more node. */
    public boolean hasSpareNode() {
        return new FailureTolerance(nodes.size(), nodes.size() - down.size() - paused.size(), down).hasSpareNode();
    }

    /** Whether no node is down, paused or in alarm, and no link is broken. */
    public boolean isHealthy() {
        return down.isEmpty() && paused.isEmpty() && alarmed.isEmpty() && brokenLinks.isEmpty();
    }

    /** Returns null if the node is running, or if this admin did not see it go down. */
    public @Nullable Instant downSince(String node) {
        return downSince.get(node);
    }

    private static List<String> names(List<NodeView> nodes, Predicate<NodeView> filter) {
        return nodes.stream().filter(filter).map(NodeView::name).toList();
    }

    private static boolean isServing(NodeView node) {
        NodeFigures stats = node.figures();
        return node.isRunning() && !node.isPaused() && (stats == null || !Boolean.TRUE.equals(stats.isDiskHanging()));
    }

    private static boolean hasAlarm(NodeView node) {
        NodeFigures stats = node.figures();
        return stats != null
                && (Boolean.TRUE.equals(stats.isMemoryAlarm()) || Boolean.TRUE.equals(stats.isDiskAlarm()));
    }
}
