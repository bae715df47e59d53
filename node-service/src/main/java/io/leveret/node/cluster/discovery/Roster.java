package io.leveret.node.cluster.discovery;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A cluster's id and last known members, which a node needs before it can read the metadata. The id is random, so that
 * Raft, Hazelcast and the links distinguish clusters that share a secret. An id derived from the founders' names would
 * be reproduced by a wiped founder. Members are sorted by name; of duplicates, the later entry wins.
 */
public record Roster(String clusterId, List<MemberAddress> members) {
    /** Placeholder id for a single node with a standby process, or for data that predates cluster ids. */
    public static final String NO_ID = "";

    public Roster {
        Map<NodeName, MemberAddress> byName = new TreeMap<>();
        members.forEach(address -> byName.put(address.name(), address));
        members = List.copyOf(byName.values());
    }

    public boolean contains(NodeName node) {
        return names().contains(node);
    }

    public List<NodeName> names() {
        return members.stream().map(MemberAddress::name).toList();
    }

    /**
     * Whether this cluster's nodes must switch to {@code other}, because it includes all of them as well as the calling
     * node, which this cluster lacks. The relation is asymmetric, so a member started on an outdated data directory
     * cannot make its own cluster switch.
     */
    public boolean mustYieldTo(Roster other, NodeName caller) {
        return !clusterId.equals(other.clusterId)
                && other.contains(caller)
                && !contains(caller)
                && other.names().containsAll(names());
    }

    public Roster without(NodeName node) {
        return new Roster(
                clusterId,
                members.stream().filter(address -> !address.name().equals(node)).toList());
    }

    /** Returns a copy with the member added, or with its address updated. */
    public Roster with(MemberAddress member) {
        return new Roster(
                clusterId, Stream.concat(members.stream(), Stream.of(member)).toList());
    }
}
