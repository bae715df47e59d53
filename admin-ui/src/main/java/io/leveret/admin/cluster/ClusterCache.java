package io.leveret.admin.cluster;

/** A cache of responses from the cluster. It is cleared whenever this process sends a change to the cluster. */
public interface ClusterCache {
    void clear();
}
