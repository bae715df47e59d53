package io.leveret.node.cluster.replication.core;

import org.jspecify.annotations.Nullable;

/** What {@link MirrorEviction} needs of the links and the metadata. Any thread; nothing here waits. */
public interface MirrorNodes {

    /**
     * The link to a node.
     *
     * @param readCount changes whenever anything arrives from the node
     * @param probeCount changes whenever the link's own event loop has handled a probe
     * @param isBusy whether the node may still be receiving or storing a large amount of data from this one
     */
    record LinkSample(long boot, long readCount, long probeCount, long roundTripNanos, boolean isBusy) {}

    /** Asks the node for a sign of life. Returns null while too little is known to judge it, or it cannot be evicted. */
    @Nullable
    LinkSample probe(int node);

    /** How long a slow disk needs for what this node has sent to that one. Lag up to this is not the mirror's doing. */
    default long backlogNanos(int node) {
        return 0;
    }

    /** How long a slow network needs for the data in flight to the node, including deliveries and backfill. */
    default long linkBacklogNanos(int node) {
        return 0;
    }

    /** Whether the node is in the same zone as this one. A node without a zone shares none. */
    boolean sharesZone(int node);

    /** Proposes that the node's mirrors leave the in-sync sets of all queues that this node leads. */
    void proposeEviction(int node, long boot, boolean isSilent);
}
