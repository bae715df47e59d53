package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;

/**
 * The process that runs a cluster-wide singleton task, such as a shovel.
 *
 * @param since the log index at which the process claimed the task
 */
public record TaskOwner(NodeName node, long boot, long since) {}
