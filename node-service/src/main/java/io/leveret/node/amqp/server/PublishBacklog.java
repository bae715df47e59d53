package io.leveret.node.amqp.server;

import io.leveret.node.runtime.HeapShare;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Counts the bytes that all clients of a node have published and that are not answered by every queue yet. Publishes of
 * closed channels and connections count until they are answered. Any thread.
 *
 * <p>While the count is over its bound, or the journal is congested, a connection is read only when it has no publishes
 * on their way. So no connection stops for ever, and the heap suffices for any number of connections. The count may
 * exceed the bound by one read of each connection, and by {@link Share#STEP_BYTES} that each connection has not added
 * yet.
 *
 * <p>The bytes that transactions hold until their commits have a bound of their own, which they never exceed.
 */
final class PublishBacklog {
    private static final long BYTES_LEAST = 4L << 20;

    private final long bytesMax;
    private final long heldMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong held = new AtomicLong();
    private final BooleanSupplier isCongested;

    /**
     * @param bytesMax the bound for publishes on their way
     * @param heldMax the bound for bytes that transactions hold
     * @param isCongested true while the journal has more to write than the disk keeps up with
     */
    PublishBacklog(long bytesMax, long heldMax, BooleanSupplier isCongested) {
        this.bytesMax = bytesMax;
        this.heldMax = heldMax;
        this.isCongested = isCongested;
    }

    /** The bounds for a heap of this size. */
    static PublishBacklog of(long heapBytesMax, BooleanSupplier isCongested) {
        return new PublishBacklog(
                Math.max(BYTES_LEAST, HeapShare.PUBLISHES.of(heapBytesMax)),
                HeapShare.TRANSACTIONS.of(heapBytesMax),
                isCongested);
    }

    boolean isOver() {
        return bytes.get() > bytesMax || isCongested.getAsBoolean();
    }

    long bytes() {
        return bytes.get();
    }

    Share share() {
        return new Share();
    }

    /**
     * The part of one connection. It changes the common count in steps, so that event loops do not contend for every
     * message. Used on the connection's event loop.
     */
    final class Share {
        static final long STEP_BYTES = 16 << 10;

        private long own;
        private long told;

        void add(long more) {
            own += more;
            tell();
        }

        void remove(long less) {
            own -= less;
            tell();
        }

        private void tell() {
            long untold = own - told;
            if (untold >= STEP_BYTES || -untold >= STEP_BYTES || (own == 0 && untold != 0)) {
                told = own;
                bytes.addAndGet(untold);
            }
        }

        /** Holds bytes for a transaction. @return false when the bound is reached: nothing is held then */
        boolean hold(long more) {
            long before = held.getAndAdd(more);
            boolean isRoom = before == 0 || before + more <= heldMax;
            if (!isRoom) {
                held.addAndGet(-more);
            }
            return isRoom;
        }

        void release(long less) {
            held.addAndGet(-less);
        }

        long heldMax() {
            return heldMax;
        }

        boolean isOver() {
            return PublishBacklog.this.isOver();
        }
    }
}
