package io.leveret.node.amqp.server;

import org.jspecify.annotations.Nullable;

/**
 * Counts the publishes of one connection that wait for the answers of their queues, over all its channels. Pure.
 *
 * <p>The connection stops reading its socket when the window is full, and reads again when the window is half empty, so
 * that it does not stop and start with every answer. While the publishers of the whole node exceed their common bound
 * ({@link PublishBacklog}), a window with a single publish counts as full.
 */
final class PublishWindow {
    /** About 8 MiB of messages of 1 KB: more than an event loop hands over and a group commit writes at a time. */
    static final int MESSAGES_MAX = 8192;
    /** A larger message is accepted alone. */
    static final long BYTES_MAX = 16L << 20;

    /**
     * All transactions of a connection may hold this much. A transaction that needs more fails: it cannot slow the
     * client down.
     */
    static final long HELD_BYTES_MAX = 64L << 20;

    private final PublishBacklog.Share share;
    private int messages;
    private long bytes;
    private long held;

    PublishWindow(PublishBacklog.Share share) {
        this.share = share;
    }

    void add(int messageBytes) {
        messages++;
        bytes += messageBytes;
        share.add(messageBytes);
    }

    void remove(int count, long messageBytes) {
        messages -= count;
        bytes -= messageBytes;
        share.remove(messageBytes);
    }

    /**
     * The channel of these publishes has closed. They leave this window, but count for the node until they are
     * answered.
     */
    void abandon(int count, long messageBytes) {
        messages -= count;
        bytes -= messageBytes;
    }

    /** A publish of a closed channel is answered. */
    void removeAbandoned(int messageBytes) {
        share.remove(messageBytes);
    }

    /** Holds a message for a transaction. @return null, or the reason why the message cannot be held */
    @Nullable
    String hold(int messageBytes) {
        if (held > 0 && held + messageBytes > HELD_BYTES_MAX) {
            return "this connection's transactions hold more than " + HELD_BYTES_MAX + " bytes";
        }
        if (!share.hold(messageBytes)) {
            return "the transactions of this node hold more than " + share.heldMax() + " bytes";
        }
        held += messageBytes;
        return null;
    }

    /** A transaction no longer holds messages of this size. */
    void release(long messageBytes) {
        held -= messageBytes;
        share.release(messageBytes);
    }

    boolean isFull() {
        return messages >= MESSAGES_MAX || bytes >= BYTES_MAX || (messages > 0 && share.isOver());
    }

    boolean isHalfEmpty() {
        return messages == 0 || (messages <= MESSAGES_MAX / 2 && bytes <= BYTES_MAX / 2 && !share.isOver());
    }

    long bytes() {
        return bytes;
    }

    int messages() {
        return messages;
    }
}
