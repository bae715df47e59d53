package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import java.util.UUID;

/**
 * Identifies a proposal, so that a command that appears in the log twice takes effect only once. The client is the
 * proposing process, identified by node name, data directory id and boot number.
 *
 * @param number the client's sequence number, starting at 1
 * @param floor all of the client's proposals below this number have completed, so their results may be dropped
 */
public record ProposalId(NodeName node, UUID storeId, long boot, long number, long floor) {}
