package io.leveret.node.cluster.peer;

/**
 * The traffic class of a frame. Each class has its own ordering and flow control, so that a full class does not block
 * the others. {@link #BACKFILL} frames never overtake {@link #LIVE} frames.
 */
public enum TrafficClass {
    /** Replication traffic: live events, acks and session messages. */
    LIVE(16 << 20),
    /** Publishes, deliveries and settlements for queues with a remote leader, and requests between nodes. */
    CLIENT(16 << 20),
    /** Older messages sent to a mirror that lacks them. */
    BACKFILL(4 << 20);

    static final int COUNT = values().length;

    /** Flow-control window: payload bytes that may be in flight. The sender may exceed it by one {@link Segment}. */
    final int windowBytes;

    TrafficClass(int windowBytes) {
        this.windowBytes = windowBytes;
    }
}
