package io.leveret.node.cluster.peer;

/**
 * The class of traffic of a frame. Each class has its own order and its own credit, so that a full class does not stop
 * the others. Frames of {@link #BACKFILL} never overtake frames of {@link #LIVE}.
 */
public enum TrafficClass {
    /** Replication: live events, answers, sessions. */
    LIVE(16 << 20),
    /** Clients whose queue is led on another node: publishes, deliveries, settlements; and requests between nodes. */
    CLIENT(16 << 20),
    /** Older messages on their way to a mirror that lacks them. */
    BACKFILL(4 << 20);

    static final int COUNT = values().length;

    /**
     * Payload bytes that may be sent before the receiver gives credit back. The sender may exceed it by one segment.
     */
    final int windowBytes;

    TrafficClass(int windowBytes) {
        this.windowBytes = windowBytes;
    }
}
