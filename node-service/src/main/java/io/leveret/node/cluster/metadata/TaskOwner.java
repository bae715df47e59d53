package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;

/** The process that runs a cluster-wide singleton task, such as a shovel, and the log index when it took over. */
public record TaskOwner(NodeName node, long boot, long since) {}
