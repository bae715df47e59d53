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
    static final long MIN_QUEUE_BYTES = 256 * 1024;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger largeReplicas = new AtomicInteger();
    private final AtomicInteger replicas = new AtomicInteger();
    private volatile boolean isExceeded;

    public MemoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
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
    public long maxQueueBytes() {
        if (bytes.get() <= maxBytes / 2) {
            return Long.MAX_VALUE;
        } else if (isExceeded) {
            return maxBytes / 2 / Math.max(1, replicas.get());
        }
        return Math.max(MIN_QUEUE_BYTES, maxBytes / 2 / Math.max(1, largeReplicas.get()));
    }

    /** Records that replicas were opened, or (if negative) closed. */
    void addReplicas(int count) {
        replicas.addAndGet(count);
    }

    /** Reports that the bytes of one queue have changed. */
    void updateUsage(long oldBytes, long newBytes) {
        long total = bytes.addAndGet(newBytes - oldBytes);
        int largeReplicaDelta = (newBytes > MIN_QUEUE_BYTES ? 1 : 0) - (oldBytes > MIN_QUEUE_BYTES ? 1 : 0);
        if (largeReplicaDelta != 0) {
            largeReplicas.addAndGet(largeReplicaDelta);
        }
        // If two threads race, the next change corrects the flag.
        if (isExceeded ? total <= maxBytes - maxBytes / 4 : total > maxBytes) {
            isExceeded = total > maxBytes;
        }
    }
}
