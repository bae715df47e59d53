package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The links between all nodes, as their ends have recently reported them. A link is working, broken or unknown. Leaders
 * leave a node only for a broken link, and move only to a node whose links are all working. Immutable.
 */
public record LinkMap(Map<NodeName, Report> reports) {
    public static final LinkMap UNKNOWN = new LinkMap(Map.of());

    /**
     * One node's view of its links.
     *
     * @param working the peers that respond to its requests, which proves both directions
     * @param broken the live peers whose link is down or flapping
     */
    public record Report(Set<NodeName> working, Set<NodeName> broken) {
        public static final Report EMPTY = new Report(Set.of(), Set.of());
    }

    /** Returns those of the peers whose link to the node is reported as broken by either end. */
    List<NodeName> brokenPeers(NodeName node, Collection<NodeName> peers) {
        return peers.stream().filter(peer -> isBroken(node, peer)).toList();
    }

    boolean reachesAll(NodeName node, Collection<NodeName> peers) {
        return peers.stream().allMatch(peer -> reaches(node, peer));
    }

    boolean reaches(NodeName node, NodeName peer) {
        boolean isWorking = reportOf(node).working().contains(peer)
                || reportOf(peer).working().contains(node);
        return node.equals(peer) || (isWorking && !isBroken(node, peer));
    }

    /** Whether the node responds to any peer, even if the metadata records it as down. */
    boolean isResponding(NodeName node) {
        return reports.values().stream().anyMatch(report -> report.working().contains(node));
    }

    private boolean isBroken(NodeName node, NodeName peer) {
        return reportOf(node).broken().contains(peer) || reportOf(peer).broken().contains(node);
    }

    public Report reportOf(NodeName node) {
        return reports.getOrDefault(node, Report.EMPTY);
    }
}
