package io.leveret.node.cluster.discovery;

import java.util.Map;
import java.util.Objects;

/**
 * Tells a peer at which IP addresses the sender and the other members listen.
 *
 * @param member the sender, as {@code name=host:link:hazelcast:raft:control}
 * @param cluster the sender's cluster id, or empty if it has none
 * @param addresses IP addresses by node name
 */
public record AddressAnnouncement(String member, String cluster, Map<String, String> addresses) {
    public AddressAnnouncement {
        Objects.requireNonNull(member);
        Objects.requireNonNull(cluster);
        addresses = Map.copyOf(addresses);
    }
}
