package io.leveret.node.cluster.discovery;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's response to a discovery request. If the node has no cluster yet, {@code clusterId} is null, and
 * {@code members} are the nodes that it would form a new cluster with.
 */
public record DiscoveryResponse(NodeName node, @Nullable String clusterId, List<MemberAddress> members) {
    /** Returns the node's cluster, or empty if it has none. */
    public Optional<Roster> cluster() {
        return Optional.ofNullable(clusterId).map(id -> new Roster(id, members));
    }

    /** Returns the host:port of the node's control API, according to its own member list. */
    public String controlAddress() {
        return controlAddressOf(node);
    }

    /** Returns the host:port of a member's control API, for use in messages. */
    public String controlAddressOf(NodeName member) {
        return members.stream()
                .filter(address -> address.name().equals(member))
                .map(MemberAddress::control)
                .findFirst()
                .orElse("an unknown address");
    }
}
