package io.leveret.node.cluster.origin;

import io.leveret.node.runtime.HeapBudget;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits the memory of origins (the state kept per publisher and queue) by evicting the oldest. The next publish after
 * an eviction opens a new origin. Thread-safe. Locks when an origin opens, grows or closes, not per message.
 */
final class OriginCache {
    /**
     * A full cache admits only one in this many new entries. A publisher to a fanout exchange uses one entry per queue
     * in turn, so admitting all of them would evict each entry just before its next use.
     */
    static final int ADMISSION_INTERVAL = 16;

    private final Set<Entry> entries = new LinkedHashSet<>();
    private volatile LongSupplier maxBytes = HeapBudget.PUBLISHER_STATE::bytes;
    private long totalBytes;
    private long misses;

    abstract static class Entry {
        /** Bytes that this entry counts against the limit. Guarded by the cache's lock. */
        private int chargedBytes;

        /** Called on eviction, on an arbitrary thread and with the cache locked. Must only submit a task. */
        abstract void onEvicted();
    }

    void setMaxBytes(LongSupplier bytes) {
        maxBytes = bytes;
    }

    /** Adds or resizes an entry. Returns false if the cache rejects it, which the caller must treat as an eviction. */
    synchronized boolean put(Entry entry, int bytes) {
        boolean isNew = !remove(entry);
        long limit = maxBytes.getAsLong();
        if (bytes > limit || (isNew && totalBytes + bytes > limit && ++misses % ADMISSION_INTERVAL != 0)) {
            return false;
        }
        for (Iterator<Entry> oldest = entries.iterator(); totalBytes + bytes > limit && oldest.hasNext(); ) {
            Entry evicted = oldest.next();
            oldest.remove();
            totalBytes -= evicted.chargedBytes;
            evicted.onEvicted();
        }
        entries.add(entry);
        entry.chargedBytes = bytes;
        totalBytes += bytes;
        return true;
    }

    synchronized boolean remove(Entry entry) {
        boolean wasCached = entries.remove(entry);
        totalBytes -= wasCached ? entry.chargedBytes : 0;
        return wasCached;
    }
}
