package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.List;

/** Chooses the nodes for a queue that is being declared. Deterministic. */
@FunctionalInterface
public interface ReplicaSelector {
    /** Returns the chosen nodes, leader first. Never empty. */
    List<NodeName> choose(ClusterImage image, DefinitionChange.DeclareQueue change, NodeName clientNode);
}
