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
 * <p>Candidates are never removed. If two founders shared a candidate, one of them would therefore have had the other
 * as a candidate, and would have needed its consent. A founder never consents, so nodes that have discovered each other
 * found a single cluster.
 *
 * <p>Configured nodes are candidates from the start, unless a majority of them suffices. In that case only those that
 * respond become candidates, which is safe because any two majorities intersect.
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
     * Creates a search. The configured nodes include this one. A new cluster needs {@code minFounders} nodes, and gets
     * {@code newClusterId} if this node founds it.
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

    /** Returns this node's discovery response. The next round must query the candidates that it lists. */
    public DiscoveryResponse localResponse() {
        return localResponse;
    }

    /** Returns the reason why the last round did not find a cluster. */
    public String waitReason() {
        return waitReason;
    }

    /** Whether the unresponsive addresses are too few to found another cluster, and may be ignored. */
    public boolean canFormWithout(int unresponsiveCount, List<DiscoveryResponse> responses) {
        Set<NodeName> responders = new TreeSet<>(Set.of(self));
        responses.forEach(response -> responders.add(response.node()));
        return responders.size() >= minFounders && isQuorumOf(responders.size() + unresponsiveCount);
    }

    private boolean isQuorumOf(int nodeCount) {
        return minFounders >= Majority.of(nodeCount);
    }

    /** Processes the responses of one round. Once it returns a cluster, it must not be called again. */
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
