package io.leveret.node.broker.queue.core;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget for the message bodies of all replicas of a node. While at most half of it is in use, no replica is
 * limited. Above that, the large ones share one half equally. If the small ones still exceed the budget, all replicas share
 * that half, until a quarter of the budget is free again. Thread-safe.
 */
public final class MemoryBudget {
    /** Smaller queues are limited only when the budget is exceeded, because they could free little. */
    static final long QUEUE_BYTES_MIN = 256 * 1024;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger largeReplicas = new AtomicInteger();
    private final AtomicInteger replicas = new AtomicInteger();
    private volatile boolean isExceeded;

    public MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The bytes that all queues hold now. */
    public long bytes() {
        return bytes.get();
    }

    /** Whether small and idle replicas must free bodies, too. */
    public boolean isExceeded() {
        return isExceeded;
    }

    /** The bytes that one queue may hold now. */
    public long queueBytesMax() {
        if (bytes.get() <= bytesMax / 2) {
            return Long.MAX_VALUE;
        } else if (isExceeded) {
            return bytesMax / 2 / Math.max(1, replicas.get());
        }
        return Math.max(QUEUE_BYTES_MIN, bytesMax / 2 / Math.max(1, largeReplicas.get()));
    }

    /** Records that replicas were opened, or (if negative) closed. */
    void addReplicas(int count) {
        replicas.addAndGet(count);
    }

    /** Reports that the bytes of one queue have changed. */
    void changed(long before, long after) {
        long total = bytes.addAndGet(after - before);
        int change = (after > QUEUE_BYTES_MIN ? 1 : 0) - (before > QUEUE_BYTES_MIN ? 1 : 0);
        if (change != 0) {
            largeReplicas.addAndGet(change);
        }
        // If two threads race, the next change corrects the flag.
        if (isExceeded ? total <= bytesMax - bytesMax / 4 : total > bytesMax) {
            isExceeded = total > bytesMax;
        }
    }
}
