package io.leveret.node.cluster.discovery;

import io.leveret.model.Majority;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which cluster a new node belongs to. The node asks the others in rounds:
 *
 * <pre>
 * answers name one cluster ---------> take it
 * answers name several clusters ----> ask again; an operator must decide
 * no answer names a cluster --------> add their candidates to the own ones. Found a cluster if there are enough
 *                                     candidates, all have answered with the same ones, and this node's name is first
 * </pre>
 *
 * <p>Candidates are never dropped. So of two founders with a common candidate, one would have had the other as a
 * candidate, too, and needed its consent. A founder never consents, so nodes that have heard of each other found one cluster.
 *
 * <p>Listed nodes are candidates from the start, unless a majority of them is enough. Then only those that answer are: two
 * majorities have a node in common.
 *
 * <p>Pure. One thread, but any may call {@link #localResponse}.
 */
public final class ClusterSearch {
    private final NodeName self;
    private final int minFounders;
    private final String newClusterId;
    private final TreeMap<NodeName, MemberAddress> candidates = new TreeMap<>();
    private volatile DiscoveryResponse localResponse;
    private String waitReason = "";

    /**
     * @param configuredNodes the nodes that the settings name, with this one
     * @param minFounders the number of nodes that a new cluster needs
     * @param newClusterId the id of the cluster, should this node found it
     */
    public ClusterSearch(NodeName self, List<MemberAddress> configuredNodes, int minFounders, String newClusterId) {
        this.self = self;
        this.minFounders = minFounders;
        this.newClusterId = newClusterId;
        boolean isMajorityEnough =
                minFounders < configuredNodes.size() && isMinFoundersMajorityOf(configuredNodes.size());
        configuredNodes.stream()
                .filter(address -> !isMajorityEnough || address.name().equals(self))
                .forEach(address -> candidates.put(address.name(), address));
        localResponse = new DiscoveryResponse(self, null, List.copyOf(candidates.values()));
    }

    /** What this node answers to others. It must ask these candidates in its next round. */
    public DiscoveryResponse localResponse() {
        return localResponse;
    }

    /** Why the last round has found no cluster. */
    public String waitReason() {
        return waitReason;
    }

    /** Whether a cluster may be founded without the addresses that are silent, because they are too few for another. */
    public boolean canFormWithout(int unresponsiveCount, List<DiscoveryResponse> responses) {
        Set<NodeName> responders = new TreeSet<>(Set.of(self));
        responses.forEach(response -> responders.add(response.node()));
        return responders.size() >= minFounders && isMinFoundersMajorityOf(responders.size() + unresponsiveCount);
    }

    private boolean isMinFoundersMajorityOf(int nodeCount) {
        return minFounders >= Majority.of(nodeCount);
    }

    /** Takes the answers of one round. Returns the cluster, after which there must be no further round. */
    public Optional<Roster> processRound(List<DiscoveryResponse> responses) {
        List<DiscoveryResponse> members = responses.stream()
                .filter(response -> response.clusterId() != null)
                .toList();
        if (members.stream().map(DiscoveryResponse::clusterId).distinct().count() > 1) {
            return keepWaiting(describeConflict(members));
        }
        if (!members.isEmpty()) {
            return members.get(0).cluster();
        }
        responses.forEach(
                response -> response.members().forEach(address -> candidates.putIfAbsent(address.name(), address)));
        localResponse = new DiscoveryResponse(self, null, List.copyOf(candidates.values()));
        Set<NodeName> missing = new TreeSet<>(candidates.keySet());
        missing.remove(self);
        // The candidates of an answer are among the own ones, so the same number means the same nodes.
        responses.stream()
                .filter(response -> response.members().size() == candidates.size())
                .forEach(response -> missing.remove(response.node()));
        if (candidates.size() < minFounders) {
            return keepWaiting("forming a new cluster needs " + minFounders + " nodes, but only " + candidates.keySet()
                    + " were found");
        }
        if (!missing.isEmpty()) {
            return keepWaiting("forming a new cluster also needs " + missing);
        }
        return candidates.firstKey().equals(self)
                ? Optional.of(new Roster(newClusterId, localResponse.members()))
                : keepWaiting(candidates.firstKey() + " is about to form the cluster");
    }

    public static String describeConflict(List<DiscoveryResponse> members) {
        return "the nodes " + members.stream().map(DiscoveryResponse::node).toList()
                + " belong to different clusters. Reset those that are in the wrong one";
    }

    private Optional<Roster> keepWaiting(String reason) {
        waitReason = reason;
        return Optional.empty();
    }
}
