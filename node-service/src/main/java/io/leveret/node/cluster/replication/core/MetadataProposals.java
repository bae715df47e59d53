package io.leveret.node.cluster.replication.core;

/**
 * What a leader proposes to the metadata of the cluster: see docs/internals/replication.md, "Metadata commands". Called
 * on the queue's executor; nothing here waits. The outcome comes as a new {@link ReplicaSet}. Without one the leader
 * proposes again.
 */
public interface MetadataProposals {
    /** This leader may commit. */
    void proposeOpen(long epoch);

    /**
     * The mirror of this session is complete and joins the in-sync set.
     *
     * @param version the version of the placement in which it was complete
     */
    void proposeJoin(MirrorSession session, long epoch, long version);

    /** The mirror on this node leaves the in-sync set. */
    void proposeShrink(int node, long epoch);

    /** The mirror on this node takes over in a planned move. */
    void proposeMove(int node, long epoch, long version);

    /** The replica on this node has nothing more that the leader lacks: it is no longer abandoned. */
    void proposeMergeDone(int node, long epoch, long version);
}
