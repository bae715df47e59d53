package io.leveret.node.cluster.metadata;

/** Notified when this node loses or regains the Raft majority. Called once per change, on a single thread. */
public interface MajorityListener {
    /** Called when the Raft majority has been unreachable for the pause-after timeout. The node must stop serving. */
    void onMajorityLost();

    /** Called when there is a majority again and this node has caught up with it. */
    void onMajorityRegained();
}
