package io.leveret.node.cluster.discovery;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's response to a discovery request.
 *
 * @param clusterId null if the node does not belong to a cluster yet
 * @param members the members of its cluster, or else the nodes that it would found one with
 */
public record DiscoveryResponse(NodeName node, @Nullable String clusterId, List<MemberAddress> members) {
    /** Returns the node's cluster, or empty if it has none. */
    public Optional<Roster> cluster() {
        return Optional.ofNullable(clusterId).map(id -> new Roster(id, members));
    }
}
