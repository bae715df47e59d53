package io.leveret.node.cluster.safety;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.model.view.BrokenLink;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The state of the network between the nodes that the metadata records as live. An unresponsive node may have failed,
 * so its links count as neither working nor broken. Immutable.
 */
public record Connectivity(List<BrokenLink> brokenLinks, List<NodeName> unresponsiveNodes) {
    /** The state in which all live nodes can reach each other. */
    public static final Connectivity FULLY_CONNECTED = new Connectivity(List.of(), List.of());

    /** @param reportedLinks the broken links reported by either end; the first report of a link provides its cause */
    public static Connectivity of(Collection<BrokenLink> reportedLinks, Collection<NodeName> unresponsive) {
        Set<BrokenLink> links =
                new TreeSet<>(Comparator.comparing(BrokenLink::node).thenComparing(BrokenLink::peer));
        links.addAll(reportedLinks);
        return new Connectivity(
                excluding(links, unresponsive), unresponsive.stream().sorted().toList());
    }

    private static List<BrokenLink> excluding(Collection<BrokenLink> links, Collection<NodeName> nodes) {
        return links.stream()
                .filter(link -> nodes.stream().map(NodeName::value).noneMatch(link::involves))
                .toList();
    }

    /** Returns the connectivity that remains once the given nodes have left. */
    Connectivity without(Collection<NodeName> nodes) {
        return new Connectivity(
                excluding(brokenLinks, nodes),
                unresponsiveNodes.stream().filter(node -> !nodes.contains(node)).toList());
    }

    public boolean isFullyConnected() {
        return brokenLinks.isEmpty() && unresponsiveNodes.isEmpty();
    }

    /** Returns the nodes to which the given node has a broken link, sorted by name. */
    public List<NodeName> partitionedFrom(NodeName node) {
        return brokenLinks.stream()
                .filter(link -> link.involves(node.value()))
                .map(link -> new NodeName(link.node().equals(node.value()) ? link.peer() : link.node()))
                .toList();
    }

    /** Returns one message per broken link and unresponsive node, including the suggested action. */
    public List<String> problems() {
        return Stream.concat(
                        brokenLinks.stream().map(BrokenLink::describe),
                        unresponsiveNodes.stream()
                                .map(node -> node + " does not respond, so its state is unknown."
                                        + " Wait until it responds or is recorded as down."
                                        + " If it keeps running, check its control port and its clock."))
                .toList();
    }

    /** Returns whether some voting node is known to reach a majority, and so could be elected Raft leader. */
    boolean hasMajority(ClusterImage image, Collection<NodeName> voters) {
        List<NodeName> available = voters.stream()
                .filter(node -> image.isLive(node) && !unresponsiveNodes.contains(node))
                .toList();
        return available.stream()
                .map(this::partitionedFrom)
                .anyMatch(unreachable -> available.stream()
                                .filter(node -> !unreachable.contains(node))
                                .count()
                        >= Majority.of(voters.size()));
    }

    /** Returns the placement that results once the leader has removed unreachable mirrors from the in-sync set. */
    QueuePlacement withoutUnreachableMirrors(QueuePlacement queue) {
        NodeName leader = queue.leader();
        if (leader == null || brokenLinks.isEmpty()) {
            return queue;
        }
        List<NodeName> unreachable = partitionedFrom(leader);
        return queue.withEachReplica(replica -> replica.isInSync() && unreachable.contains(replica.node())
                ? new Replica(
                        replica.node(), replica.generation(), queue.version(), false, false, replica.isAbandoned())
                : replica);
    }
}
