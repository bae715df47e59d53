package io.leveret.node.clients;

import io.leveret.node.runtime.MessagePool;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory that the publishes of one connection take in the {@link MessagePool}, from a body's header until all its queues
 * have answered. Used on the connection's event loop.
 *
 * <p>The connection stops reading its socket when the window is full, and reads again when the window is half empty, so
 * that it does not stop and start with every answer. While the publishers of the whole node exceed their part of the pool,
 * or the journal is congested, a window with a single publish counts as full. So no connection stops for ever, and each
 * exceeds the pool by one read at most.
 */
public final class PublishWindow {
    /** About 8 MiB of messages of 1 KB: more than an event loop hands over and a group commit writes at a time. */
    public static final int MESSAGES_MAX = 8192;

    /** A larger message is accepted alone. */
    static final long BYTES_MAX = 16L << 20;

    /**
     * All transactions of a connection may hold this much. A transaction that needs more fails: it cannot slow the
     * client down.
     */
    static final long HELD_BYTES_MAX = 64L << 20;

    /** The pool is told in such steps, so that event loops do not contend for every message. */
    static final long STEP_BYTES = 16 << 10;

    private final MessagePool pool;
    private final BooleanSupplier isCongested;
    private final MessagePool.Share share;
    private final MessagePool.Share transactions;
    private int messages;
    private long bytes;
    /** Also of incomplete bodies, and of the publishes of closed channels. */
    private long inMemory;

    private long inPool;
    private long held;

    /** @param isCongested true while the journal has more to write than the disk keeps up with */
    public PublishWindow(MessagePool pool, BooleanSupplier isCongested) {
        this.pool = pool;
        this.isCongested = isCongested;
        this.share = pool.share(MessagePool.Use.PUBLISHES);
        this.transactions = pool.share(MessagePool.Use.TRANSACTIONS);
    }

    /** Where a body gets its memory. {@link #receiving} must follow. */
    MessagePool.Share share() {
        return share;
    }

    /** The share has taken memory for a body. */
    void receiving(int bodyBytes) {
        inMemory += bodyBytes;
        inPool += bodyBytes;
    }

    /** The body is complete, or abandoned. Its memory stays taken until {@link #settle}, so that its publish gets it. */
    void received(int bodyBytes) {
        inMemory -= bodyBytes;
    }

    /** Brings the pool up to date. */
    public void settle() {
        long more = inMemory - inPool;
        if (more >= STEP_BYTES) {
            inPool = inMemory;
            share.take(more);
        } else if (-more >= STEP_BYTES || (inMemory == 0 && more != 0)) {
            inPool = inMemory;
            share.release(-more);
        }
    }

    void add(int messageBytes) {
        messages++;
        bytes += messageBytes;
        inMemory += messageBytes;
        settle();
    }

    /** A publish is answered. */
    void remove(int messageBytes) {
        abandon(1, messageBytes);
        removeAbandoned(messageBytes);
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
        inMemory -= messageBytes;
        settle();
    }

    /** Holds a message for a transaction. @return null, or the reason why the message cannot be held */
    public @Nullable String hold(int messageBytes) {
        if (held > 0 && held + messageBytes > HELD_BYTES_MAX) {
            return "this connection's transactions hold more than " + HELD_BYTES_MAX + " bytes";
        }
        if (!transactions.takeOrRefuse(messageBytes, held == 0)) {
            return "the transactions of this node hold more than " + pool.limit(MessagePool.Use.TRANSACTIONS)
                    + " bytes";
        }
        held += messageBytes;
        return null;
    }

    /** A transaction no longer holds messages of this size. */
    public void release(long messageBytes) {
        if (messageBytes > 0) {
            held -= messageBytes;
            transactions.release(messageBytes);
        }
    }

    boolean isFull() {
        return messages >= MESSAGES_MAX || bytes >= BYTES_MAX || (messages > 0 && isOver());
    }

    boolean isHalfEmpty() {
        return messages == 0 || (messages <= MESSAGES_MAX / 2 && bytes <= BYTES_MAX / 2 && !isOver());
    }

    private boolean isOver() {
        return pool.arePublishesOver() || isCongested.getAsBoolean();
    }

    int messages() {
        return messages;
    }
}
