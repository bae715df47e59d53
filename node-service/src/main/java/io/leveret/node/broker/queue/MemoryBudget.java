package io.leveret.node.broker.queue;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget for the message bodies of all queues of a node. While at most half of it is in use, no queue is
 * limited. Above that, all large queues share the other half equally. Any thread.
 */
public final class MemoryBudget {
    /** Smaller queues are not limited, because they could free little. */
    static final long QUEUE_BYTES_MIN = 256 * 1024;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger holders = new AtomicInteger();

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The bytes that all queues hold now. */
    public long bytes() {
        return bytes.get();
    }

    /** The bytes that one queue may hold now. */
    public long queueBytesMax() {
        if (bytes.get() <= bytesMax / 2) {
            return Long.MAX_VALUE;
        }
        return Math.max(QUEUE_BYTES_MIN, bytesMax / 2 / Math.max(1, holders.get()));
    }

    /** Reports that the bytes of one queue have changed. */
    void changed(long before, long after) {
        bytes.addAndGet(after - before);
        int change = (after > QUEUE_BYTES_MIN ? 1 : 0) - (before > QUEUE_BYTES_MIN ? 1 : 0);
        if (change != 0) {
            holders.addAndGet(change);
        }
    }
}
