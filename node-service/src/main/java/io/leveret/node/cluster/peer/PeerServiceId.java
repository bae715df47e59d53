package io.leveret.node.cluster.peer;

/**
 * The services that use inter-node links. Each frame carries its service's number, so numbers must never change or be
 * reused. docs/internals/formats.md describes the frames.
 */
public enum PeerServiceId {
    /** Events, acks and session messages between the replicas of a queue. */
    REPLICAS(1),
    /** Publisher and consumer traffic for queues with a remote leader. */
    QUEUE_CLIENTS(2),
    /** Infrequent queries to a queue's leader: counts, statistics and purges. */
    QUEUE_QUESTIONS(3),
    /** Fetches messages that can no longer be read from the local disk. */
    BODY_REPAIR(4),
    /** Memory and disk alarms. */
    ALARMS(5),
    /** Connection and channel counts, for user and vhost limits. */
    USAGE(6),
    /** Direct reply-to messages. */
    REPLIES(8),
    /** Checks whether the target channel of a direct reply still exists. */
    REPLY_CHANNELS(9),
    /** Requests that a leader hand over to another node. */
    PLANNED_MOVES(10),
    /** Waits until a node has applied all previously committed metadata. */
    METADATA_APPLIED(11),
    /** Requests that a leader rebuild a failed mirror. */
    BROKEN_MIRRORS(12),
    /** Exchanges how far each node's disk has been written, and compares metadata logs, to detect lost data. */
    PROGRESS(13),
    /** Forwards a passive cluster's replication requests to the node that leads the queue. */
    COPIES(14),
    /** Renews and releases the leases that let a node route publishes. Requires the routing_lease feature flag. */
    ROUTING_LEASE(15),
    /** Asks a node which of its links work. Requires the link_reports feature flag. */
    LINK_REPORTS(16),
    /** Acquires MQTT client ids, and reads retained messages. Requires the mqtt feature flag. */
    MQTT(17),
    /** Asks a voter whether the Raft leader is silent to it too. Requires the election_polls feature flag. */
    ELECTION_POLLS(18);

    private final int number;

    PeerServiceId(int number) {
        this.number = number;
    }

    /**
     * Returns the {@linkplain PeerOutbox#forStream stream} of frames that name none. Those that may depend on a queue's
     * earlier frames keep their order relative to all others. Every other service has a stream of its own.
     */
    public long defaultStream() {
        return this == REPLICAS || this == QUEUE_CLIENTS || this == QUEUE_QUESTIONS ? Segment.ALL_STREAMS : -number;
    }

    /** Returns the value of a frame's service byte, from 0 to 255. */
    int number() {
        return number;
    }
}
