package io.leveret.node.cluster.peer;

/**
 * The services that use the links between nodes. Each frame contains the number of its service, so a number never
 * changes and is never used for another service. docs/internals/formats.md describes the frames.
 */
public enum PeerServiceId {
    /** Events, answers and sessions between the replicas of a queue. */
    REPLICAS(1),
    /** Publishes and consumers of clients whose queue is led on another node. */
    QUEUE_CLIENTS(2),
    /** Rare questions to the leader of a queue: its counts, its statistics, a purge. */
    QUEUE_QUESTIONS(3),
    /** Fetches messages that the local disk can no longer read. */
    DAMAGED_MESSAGES(4),
    /** Memory and disk alarms. */
    ALARMS(5),
    /** Counts connections and channels, for the limits of users and vhosts. */
    USAGE(6),
    /** Answers to requests (direct reply-to). */
    REPLIES(8),
    /** Asks whether the channel that a direct reply is for still exists. */
    REPLY_CHANNELS(9),
    /** Asks a leader to move its leadership to another node. */
    PLANNED_MOVES(10),
    /** Waits until a node has applied all metadata that was agreed before. */
    METADATA_APPLIED(11),
    /** Asks a leader to let a mirror begin again that a fault has broken. */
    BROKEN_MIRRORS(12),
    /** Asks how far a node's data folder has come, and whether its metadata is the same. */
    PROGRESS(13),
    /** The calls of a replication link, for the queues that a node leads. */
    COPIES(14),
    /** Renews and releases routing leases. Needs the feature flag routing_lease. */
    ROUTING_LEASE(15);

    private final int number;

    PeerServiceId(int number) {
        this.number = number;
    }

    /** The service byte of a frame, 0 to 255. */
    int number() {
        return number;
    }
}
