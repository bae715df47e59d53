package io.leveret.node.runtime;

import java.util.concurrent.atomic.AtomicLong;

/** A number of bytes that several users share, without waiting for each other. Thread-safe. */
public final class MemoryQuota {
    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public MemoryQuota(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public boolean tryAcquire(long bytes) {
        return usedBytes.getAndUpdate(used -> used + bytes <= maxBytes ? used + bytes : used) + bytes <= maxBytes;
    }

    public void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    public long usedBytes() {
        return usedBytes.get();
    }
}
