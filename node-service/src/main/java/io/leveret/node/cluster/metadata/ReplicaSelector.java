package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.List;

/** Chooses the nodes for a queue that is being declared. Pure. */
@FunctionalInterface
public interface ReplicaSelector {
    /** The chosen nodes, the leader first. Never empty. */
    List<NodeName> choose(ClusterImage image, DefinitionChange.DeclareQueue change, NodeName clientNode);
}
