package io.leveret.node.cluster.metadata;

/** Hears of changes: one call per command, in log order, on one thread. It must not block. */
@FunctionalInterface
public interface MetadataListener {
    /**
     * @param delta {@link ClusterDelta#NONE} if only the address of a member has changed
     * @param image the cluster after the change
     */
    void onMetadataChanged(ClusterDelta delta, ClusterImage image);
}
