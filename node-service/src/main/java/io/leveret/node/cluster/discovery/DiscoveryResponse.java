package io.leveret.node.cluster.discovery;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node's response to a discovery request. If it has no cluster yet, the id is null, and the members are the nodes
 * that it would found one with.
 */
public record DiscoveryResponse(NodeName node, @Nullable String clusterId, List<MemberAddress> members) {
    /** Returns the node's cluster, or empty if it has none. */
    public Optional<Roster> cluster() {
        return Optional.ofNullable(clusterId).map(id -> new Roster(id, members));
    }
}
