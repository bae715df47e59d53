package io.leveret.node.cluster.replication.context;

import io.leveret.model.NodeName;

/** Requests the replacement of mirrors that cannot recover from the local journal. */
public interface RebuildRequester {
    /** Asks the leader to replace this node's failed mirror with an empty one. Idempotent and thread-safe. */
    void requestRebuild(NodeName leader, long incarnation, long epoch, long generation);
}
