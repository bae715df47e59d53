package io.leveret.node.broker.queue;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The parts of a node that publish without a client. Each has its own range of {@link Publisher#channelSerial serials}, far
 * above those of clients. A leader takes two publishers with the same serial for one, and their messages for copies.
 */
public enum PublisherKind {
    DEAD_LETTERS,
    BRIDGE,
    HTTP,
    RESTORE,
    TRACES,
    EVENTS,
    MOVE;

    private static final long FIRST = 1L << 61;
    private static final long RANGE = 1L << 56;

    /** A counter at the beginning of this range. One per broker. */
    public AtomicLong serials() {
        return new AtomicLong(FIRST + ordinal() * RANGE);
    }
}
