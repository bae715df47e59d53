package io.leveret.node.cluster.metadata;

/** Listener for metadata changes. Called once per command, in log order, on a single thread. Must not block. */
@FunctionalInterface
public interface MetadataListener {
    /** Receives the new metadata. The delta is {@link ClusterDelta#NONE} if only an address or a task has changed. */
    void onMetadataChanged(ClusterDelta delta, ClusterImage image);
}
