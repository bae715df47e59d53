package io.leveret.admin.cluster;

/** A cache of cluster responses. Every change made through this admin clears all such caches. */
public interface ClusterCache {
    void clear();
}
