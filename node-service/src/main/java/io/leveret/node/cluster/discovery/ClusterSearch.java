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
 * <p>Pure. One thread, but any may call {@link #greeting}.
 */
public final class ClusterSearch {
    private final NodeName self;
    private final int foundersMin;
    private final String idIfFounder;
    private final TreeMap<NodeName, MemberAddress> candidates = new TreeMap<>();
    private volatile DiscoveryResponse greeting;
    private String obstacle = "";

    /**
     * @param listed the nodes that the settings name, with this one
     * @param foundersMin the number of nodes that a new cluster needs
     * @param idIfFounder the id of the cluster, should this node found it
     */
    public ClusterSearch(NodeName self, List<MemberAddress> listed, int foundersMin, String idIfFounder) {
        this.self = self;
        this.foundersMin = foundersMin;
        this.idIfFounder = idIfFounder;
        boolean isMajorityEnough = foundersMin < listed.size() && isMajorityOf(listed.size());
        listed.stream()
                .filter(each -> !isMajorityEnough || each.name().equals(self))
                .forEach(each -> candidates.put(each.name(), each));
        greeting = new DiscoveryResponse(self, null, List.copyOf(candidates.values()));
    }

    /** What this node answers to others. It must ask these candidates in its next round. */
    public DiscoveryResponse greeting() {
        return greeting;
    }

    /** Why the last round has found no cluster. */
    public String obstacle() {
        return obstacle;
    }

    /** Whether a cluster may be founded without the addresses that are silent, because they are too few for another. */
    public boolean canDoWithout(int silent, List<DiscoveryResponse> answers) {
        Set<NodeName> present = new TreeSet<>(Set.of(self));
        answers.forEach(each -> present.add(each.node()));
        return present.size() >= foundersMin && isMajorityOf(present.size() + silent);
    }

    private boolean isMajorityOf(int nodes) {
        return foundersMin >= Majority.of(nodes);
    }

    /** Takes the answers of one round. Returns the cluster, after which there must be no further round. */
    public Optional<Roster> round(List<DiscoveryResponse> answers) {
        List<DiscoveryResponse> members =
                answers.stream().filter(each -> each.clusterId() != null).toList();
        if (members.stream().map(DiscoveryResponse::clusterId).distinct().count() > 1) {
            return waiting(disagreement(members));
        }
        if (!members.isEmpty()) {
            return members.get(0).cluster();
        }
        answers.forEach(answer -> answer.members().forEach(each -> candidates.putIfAbsent(each.name(), each)));
        greeting = new DiscoveryResponse(self, null, List.copyOf(candidates.values()));
        Set<NodeName> missing = new TreeSet<>(candidates.keySet());
        missing.remove(self);
        // The candidates of an answer are among the own ones, so the same number means the same nodes.
        answers.stream()
                .filter(each -> each.members().size() == candidates.size())
                .forEach(each -> missing.remove(each.node()));
        if (candidates.size() < foundersMin) {
            return waiting("forming a new cluster needs " + foundersMin + " nodes, but only " + candidates.keySet()
                    + " were found");
        }
        if (!missing.isEmpty()) {
            return waiting("forming a new cluster also needs " + missing);
        }
        return candidates.firstKey().equals(self)
                ? Optional.of(new Roster(idIfFounder, greeting.members()))
                : waiting(candidates.firstKey() + " is about to form the cluster");
    }

    public static String disagreement(List<DiscoveryResponse> members) {
        return "the nodes " + members.stream().map(DiscoveryResponse::node).toList()
                + " belong to different clusters. Reset those that are in the wrong one";
    }

    private Optional<Roster> waiting(String why) {
        obstacle = why;
        return Optional.empty();
    }
}
