package io.leveret.node.cluster.discovery;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A cluster and its members, as a node last knew them. The node needs this before it can read the metadata.
 *
 * @param clusterId chosen by chance when the cluster was founded. It keeps apart clusters that have the same secret.
 * @param members sorted by name; of two with one name the later one counts
 */
public record Roster(String clusterId, List<MemberAddress> members) {
    /** The id of a cluster that had no search: a node with a standby, or data from before there were ids. */
    public static final String NO_ID = "";

    public Roster {
        Map<NodeName, MemberAddress> byName = new TreeMap<>();
        members.forEach(address -> byName.put(address.name(), address));
        members = List.copyOf(byName.values());
    }

    /** Whether the node is a member. */
    public boolean contains(NodeName node) {
        return names().contains(node);
    }

    public List<NodeName> names() {
        return members.stream().map(MemberAddress::name).toList();
    }

    /**
     * Whether this cluster must give way: it has only members of the other one, and not the node that has called. That cannot
     * hold both ways. Nor can a member that is started on an old data folder make its cluster give way.
     */
    public boolean mustYieldTo(Roster other, NodeName caller) {
        return !clusterId.equals(other.clusterId)
                && other.contains(caller)
                && !contains(caller)
                && other.names().containsAll(names());
    }

    /** The roster without a member. */
    public Roster without(NodeName node) {
        return new Roster(
                clusterId,
                members.stream().filter(address -> !address.name().equals(node)).toList());
    }

    /** The roster with a further member, or with the present address of one. */
    public Roster with(MemberAddress member) {
        return new Roster(
                clusterId, Stream.concat(members.stream(), Stream.of(member)).toList());
    }
}
