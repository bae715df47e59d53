package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import java.util.UUID;

/**
 * Identifies one proposal, so that a command that is in the log twice takes effect once. The client is a process: node,
 * data directory and boot.
 *
 * @param number 1, 2, 3 … for each client
 * @param floor all lower numbers of this client were answered, so their results may be dropped
 */
public record ProposalId(NodeName node, UUID storeId, long boot, long number, long floor) {}
