package io.leveret.node.cluster.replication.core;

/**
 * The metadata changes that a leader can propose. See docs/internals/replication.md, "Metadata commands". Methods are
 * called on the queue's executor and do not block. The outcome arrives as a new {@link ReplicaSet}; until it does, the
 * leader repeats the proposal.
 */
public interface MetadataProposals {
    /** Proposes to mark the leader's epoch as open in the metadata. Until then, the leader commits nothing. */
    void proposeOpen(long epoch);

    /** Proposes to add a mirror to the in-sync set. It was fully synchronised at the given placement version. */
    void proposeJoin(MirrorSession session, long epoch, long version);

    /** Proposes to remove the mirror on the given node from the in-sync set. */
    void proposeShrink(int node, long epoch);

    /**
     * Proposes to record that the leader commits without the replicas that had left the in-sync set at the given
     * placement version, and whether it also confirms without them.
     */
    void proposeRelease(long epoch, long version, boolean isConfirming);

    /** Proposes a planned move of the leadership to the mirror on the given node. */
    void proposeMove(int node, long epoch, long version);

    /** Proposes to record that the leader has merged all messages that an unclean promotion left on a replica. */
    void proposeMergeDone(int node, long epoch, long version);
}
