package io.leveret.admin.cluster;

import io.leveret.model.Majority;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The nodes at one moment: which of them serve clients, and what that means for the whole cluster. Immutable. */
public final class ClusterState {
    /**
     * What this admin knows of the time at which a node went down.
     *
     * @param noticed when this admin first found it down
     * @param led the number of queues that it led before; null if this admin has not seen it go down
     */
    public record Absence(Instant noticed, @Nullable Integer led) {}

    private final List<NodeView> nodes;
    private final Map<String, Absence> absences;
    private final List<String> down;
    private final List<String> paused;
    private final List<String> alarmed;
    private final List<BrokenLink> brokenLinks;
    private final Map<String, String> shortNames;
    private final boolean hasMajority;

    /** @param absences by the name of the node */
    public ClusterState(List<NodeView> nodes, Map<String, Absence> absences) {
        this.nodes = List.copyOf(nodes);
        this.absences = Map.copyOf(absences);
        this.down = names(nodes, node -> !node.isRunning());
        this.paused = names(nodes, node -> node.isRunning() && !isServing(node));
        this.alarmed = names(nodes, ClusterState::hasAlarm);
        this.brokenLinks = nodes.stream()
                .flatMap(node -> node.partitions().stream()
                        .map(peer -> BrokenLink.between(node.name(), peer, BrokenLink.LINK_DOWN)))
                .distinct()
                .toList();
        this.shortNames = ShortNames.of(names(nodes, node -> true));
        // After force_boot the absent nodes have no vote, so a Raft leader proves a majority that no count shows.
        this.hasMajority = names(nodes, ClusterState::isServing).size() >= Majority.of(nodes.size())
                || nodes.stream().anyMatch(node -> node.isRaftLeader() && isServing(node));
    }

    /** All nodes, running or not. */
    public List<NodeView> nodes() {
        return nodes;
    }

    /** A node's name for narrow columns, which no other node shares. A name that is not a member's stays whole. */
    public String shortName(String node) {
        return shortNames.getOrDefault(node, node);
    }

    /** The nodes that do not answer. The metadata may still record them as live. */
    public List<String> down() {
        return down;
    }

    /** The nodes that run and serve nobody, because they have no majority or their disk hangs. */
    public List<String> paused() {
        return paused;
    }

    /** The nodes with a memory or disk alarm. Each blocks the publishers of all nodes. */
    public List<String> alarmed() {
        return alarmed;
    }

    /** The pairs of running nodes that cannot reach each other. */
    public List<BrokenLink> brokenLinks() {
        return brokenLinks;
    }

    /** Whether enough nodes serve to agree on anything. */
    public boolean hasMajority() {
        return hasMajority;
    }

    /** Whether the majority survives the loss of one more node. */
    public boolean hasSpareNode() {
        return nodes.size() - down.size() - paused.size() > Majority.of(nodes.size());
    }

    /** Whether no node is down, paused or in alarm, and no link is broken. */
    public boolean isHealthy() {
        return down.isEmpty() && paused.isEmpty() && alarmed.isEmpty() && brokenLinks.isEmpty();
    }

    /** Null for a node that runs. */
    public @Nullable Absence absence(String node) {
        return absences.get(node);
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
