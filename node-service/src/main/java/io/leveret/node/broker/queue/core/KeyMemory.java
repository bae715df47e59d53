package io.leveret.node.broker.queue.core;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the memory for the deduplication keys of all replicas on a node. Over the limit, each window that is larger
 * than an equal share evicts its oldest keys. Thread-safe.
 */
public final class KeyMemory {
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicInteger windowCount = new AtomicInteger();
    private final LongAdder earlyEvictions = new LongAdder();

    public KeyMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public boolean isExceeded() {
        return usedBytes.get() > maxBytes;
    }

    /** Returns how many keys were evicted while they should still have been remembered. */
    public long earlyEvictions() {
        return earlyEvictions.sum();
    }

    void recordEarlyEvictions(int count) {
        earlyEvictions.add(count);
    }

    public Account newAccount() {
        return new Account();
    }

    /** The memory of one replica's window. Owned by the queue's executor. */
    public final class Account {
        private long bytes;

        /** Records the window's size, and shrinks it if necessary. Call after each batch. */
        public void update(KeyWindow keys) {
            charge(keys.memoryBytes());
            if (bytes > 0 && isExceeded() && bytes > maxBytes / windowCount.get()) {
                recordEarlyEvictions(keys.shrink());
                charge(keys.memoryBytes());
            }
        }

        public void close() {
            charge(0);
        }

        private void charge(long newBytes) {
            if (newBytes != bytes) {
                usedBytes.addAndGet(newBytes - bytes);
                windowCount.addAndGet(Long.signum(newBytes) - Long.signum(bytes));
                bytes = newBytes;
            }
        }
    }
}
