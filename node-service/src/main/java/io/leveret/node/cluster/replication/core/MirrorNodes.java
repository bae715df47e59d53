package io.leveret.node.cluster.replication.core;

import org.jspecify.annotations.Nullable;

/** The link and metadata operations that {@link MirrorEviction} depends on. Thread-safe and non-blocking. */
public interface MirrorNodes {

    /**
     * A sample of the activity on the link to a node.
     *
     * @param readCount a counter that changes whenever data arrives from the node
     * @param probeCount a counter that changes whenever the link's event loop has handled a probe
     * @param isBusy whether the node may still be receiving or storing a large amount of data from this node
     */
    record LinkSample(long boot, long readCount, long probeCount, long roundTripNanos, boolean isBusy) {}

    /** Sends a liveness probe. Returns null if the link has not been measured yet, or the node cannot be evicted. */
    @Nullable
    LinkSample probe(int node);

    /** Estimates how long a slow disk would take to store the data sent to the node. That much lag is tolerated. */
    default long backlogNanos(int node) {
        return 0;
    }

    /** Estimates how long a slow network would take to deliver all in-flight traffic to the node. */
    default long linkBacklogNanos(int node) {
        return 0;
    }

    /** Returns whether the node is in the same zone as the local node. Always false for a node without a zone. */
    boolean sharesZone(int node);

    /** Proposes to remove the node's mirrors from the in-sync sets of all locally led queues. */
    void proposeEviction(int node, long boot, boolean isSilent);
}
