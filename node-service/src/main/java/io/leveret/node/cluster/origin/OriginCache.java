package io.leveret.node.cluster.origin;

import io.leveret.node.runtime.HeapBudget;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Bounds the state that is kept for each pair of a publisher and a queue, by evicting the oldest origins. The next publish of an
 * evicted pair opens a new origin. Thread-safe; it is locked when an origin opens, grows or closes, not for each message.
 */
final class OriginCache {
    /**
     * A full cache admits one in so many new origins. Publishers to a fanout use their origins in a cycle, so if it admitted all,
     * each would be evicted just before its next use.
     */
    static final int ADMISSION_INTERVAL = 16;

    private final Set<Entry> entries = new LinkedHashSet<>();
    private volatile LongSupplier maxBytes = HeapBudget.PUBLISHER_STATE::bytes;
    private long totalBytes;
    private long misses;

    /** An origin in the cache. */
    abstract static class Entry {
        /** Guarded by the cache. */
        private int chargedBytes;

        /** Called on any thread while the cache is locked, so it may only submit a task. */
        abstract void onEvicted();
    }

    void setMaxBytes(LongSupplier bytes) {
        maxBytes = bytes;
    }

    /** Adds an entry, or updates its size. @return false if it is not admitted, and must act as if evicted */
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
