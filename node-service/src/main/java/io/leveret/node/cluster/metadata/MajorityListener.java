package io.leveret.node.cluster.metadata;

/** Listener for this node losing or regaining a majority. Called once per change, on a single thread. */
public interface MajorityListener {
    /** Called when there has been no Raft majority for the pause-after time. This node must stop serving. */
    void onMajorityLost();

    /** Called when there is a majority again and this node has caught up with it. */
    void onMajorityRegained();
}
