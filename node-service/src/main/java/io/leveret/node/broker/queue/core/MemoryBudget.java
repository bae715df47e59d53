package io.leveret.node.broker.queue.core;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget for the message bodies of all replicas of a node. While at most half of it is in use, no replica is
 * limited. Above that, the large replicas share half of the budget equally. If the small replicas still push usage over
 * the budget, all replicas share that half, until a quarter of the budget is free again. Thread-safe.
 */
public final class MemoryBudget {
    /** Queues below this size are limited only when the budget is exceeded, because they could free little memory. */
    static final long MIN_QUEUE_BYTES = 256 * 1024;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger largeReplicas = new AtomicInteger();
    private final AtomicInteger replicas = new AtomicInteger();
    private volatile boolean isExceeded;

    public MemoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the bytes currently held by all queues. */
    public long bytes() {
        return bytes.get();
    }

    /** Whether the budget is exceeded, so that small and idle replicas must also evict bodies. */
    public boolean isExceeded() {
        return isExceeded;
    }

    /** Returns the current limit for one queue, in bytes. */
    public long maxQueueBytes() {
        if (bytes.get() <= maxBytes / 2) {
            return Long.MAX_VALUE;
        } else if (isExceeded) {
            return maxBytes / 2 / Math.max(1, replicas.get());
        }
        return Math.max(MIN_QUEUE_BYTES, maxBytes / 2 / Math.max(1, largeReplicas.get()));
    }

    /** Adjusts the number of open replicas. The count is negative when replicas close. */
    void addReplicas(int count) {
        replicas.addAndGet(count);
    }

    /** Records a change in the memory use of one queue. */
    void updateUsage(long oldBytes, long newBytes) {
        long total = bytes.addAndGet(newBytes - oldBytes);
        int largeReplicaDelta = (newBytes > MIN_QUEUE_BYTES ? 1 : 0) - (oldBytes > MIN_QUEUE_BYTES ? 1 : 0);
        if (largeReplicaDelta != 0) {
            largeReplicas.addAndGet(largeReplicaDelta);
        }
        // No lock is needed: if two threads race, the next update corrects the flag.
        if (isExceeded ? total <= maxBytes - maxBytes / 4 : total > maxBytes) {
            isExceeded = total > maxBytes;
        }
    }
}
