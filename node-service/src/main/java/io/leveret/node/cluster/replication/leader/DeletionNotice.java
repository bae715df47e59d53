package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterDelta;

/**
 * Tells a leader that its queue has been deleted.
 *
 * @param delta the change of the metadata that has deleted the queue
 * @param lastImage the last definitions that have the queue
 */
public record DeletionNotice(ClusterDelta delta, DefinitionsImage lastImage) {}
