package io.leveret.node.cluster.metadata;

/** What a member does for its cluster. Both roles vote on the metadata. */
public enum NodeRole {
    /** Holds queues and serves clients. */
    BROKER,
    /** Only votes, so that two brokers can lose one. */
    WITNESS;

    /** The role that the stored flag stands for. */
    static NodeRole ofFlag(boolean isWitness) {
        return isWitness ? WITNESS : BROKER;
    }
}
