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
 * Decides which cluster a new node belongs to. The node queries its peers in rounds:
 *
 * <pre>
 * responses name one cluster ---------> join it
 * responses name several clusters ----> retry; an operator must decide
 * no response names a cluster --------> merge their candidates into the local set. Found a cluster if there are enough
 *                                       candidates, all reported the same set, and this node's name sorts first
 * </pre>
 *
 * <p>Candidates are never removed. So if two founding nodes shared a candidate, one would have the other as a
 * candidate, and would need it to report the same set. Only the first node of a set may found a cluster, so nodes that
 * have discovered each other form a single cluster.
 *
 * <p>Configured nodes are candidates from the start, unless a majority of them may form the cluster. In that case only
 * those that respond become candidates, which is safe because any two majorities intersect. By default all must
 * respond, because a silent node may hold an existing cluster's data. Late nodes join as learners: as initial voters
 * they would look like voters that have lost their disk.
 *
 * <p>Deterministic. Not thread-safe, except for {@link #localResponse}.
 */
public final class ClusterSearch {
    private final NodeName self;
    private final int minFounders;
    private final String newClusterId;
    private final TreeMap<NodeName, MemberAddress> candidates = new TreeMap<>();
    private volatile DiscoveryResponse localResponse;
    private String waitReason = "";

    /**
     * Creates a search. {@code configured} includes this node. Forming a new cluster takes {@code minFounders} nodes,
     * and the cluster gets the id {@code newClusterId} if this node creates it.
     */
    public ClusterSearch(NodeName self, List<MemberAddress> configured, int minFounders, String newClusterId) {
        this.self = self;
        this.minFounders = minFounders;
        this.newClusterId = newClusterId;
        boolean isMajorityEnough = minFounders < configured.size() && isQuorumOf(configured.size());
        configured.stream()
                .filter(address -> !isMajorityEnough || address.name().equals(self))
                .forEach(address -> candidates.put(address.name(), address));
        localResponse = new DiscoveryResponse(self, null, List.copyOf(candidates.values()));
    }

    /** Returns this node's discovery response. It lists the nodes to query in the next round of discovery. */
    public DiscoveryResponse localResponse() {
        return localResponse;
    }

    /** Returns the reason why the last round did not find a cluster. */
    public String waitReason() {
        return waitReason;
    }

    /** Whether a cluster may be formed without the unresponsive nodes, since they are too few to form their own. */
    public boolean canFormWithout(int unresponsiveCount, List<DiscoveryResponse> responses) {
        Set<NodeName> responders = new TreeSet<>(Set.of(self));
        responses.forEach(response -> responders.add(response.node()));
        return responders.size() >= minFounders && isQuorumOf(responders.size() + unresponsiveCount);
    }

    private boolean isQuorumOf(int nodeCount) {
        return minFounders >= Majority.of(nodeCount);
    }

    /** Processes one round of discovery responses. Must not be called again after it has returned a cluster. */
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
        // Each response's candidates are a subset of the local ones, so equal size implies equal sets.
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
