package io.leveret.node.cluster.metadata;

/** Hears whether this node belongs to a majority: one call per change, on one thread. */
public interface MajorityListener {
    /** There was no Raft majority for the pause-after time. This node must stop serving. */
    void onMajorityLost();

    /** There is a majority again, and this node has caught up with it. */
    void onMajorityRegained();
}
