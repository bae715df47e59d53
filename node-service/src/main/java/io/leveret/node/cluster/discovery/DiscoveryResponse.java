package io.leveret.node.cluster.discovery;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a node answers to one that looks for a cluster.
 *
 * @param clusterId null: the node belongs to no cluster yet
 * @param members the members of its cluster, or else the nodes that it would found one with
 */
public record DiscoveryResponse(NodeName node, @Nullable String clusterId, List<MemberAddress> members) {
    /** The cluster of the node; empty when it has none. */
    public Optional<Roster> cluster() {
        return Optional.ofNullable(clusterId).map(id -> new Roster(id, members));
    }
}
