package io.leveret.node.cluster.origin;

import io.leveret.node.runtime.HeapShare;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Bounds the state that is kept for each pair of a publisher and a queue, by evicting the oldest origins. The next publish of an
 * evicted pair opens a new origin. Thread-safe; it is locked when an origin opens, grows or closes, not for each message.
 */
final class OriginCache {
    private final Set<Entry> entries = new LinkedHashSet<>();
    private volatile LongSupplier maxBytes = HeapShare.PUBLISHER_STATE::bytes;
    private long totalBytes;

    /** An origin in the cache. */
    abstract static class Entry {
        /** Guarded by the cache. */
        private int chargedBytes;

        /** Called on any thread while the cache is locked, so it may only submit a task. */
        abstract void onEvicted();
    }

    void limit(LongSupplier bytes) {
        maxBytes = bytes;
    }

    /** Adds an entry, or updates its size. */
    synchronized void put(Entry entry, int bytes) {
        remove(entry);
        long limit = maxBytes.getAsLong();
        for (Iterator<Entry> oldest = entries.iterator(); totalBytes + bytes > limit && oldest.hasNext(); ) {
            Entry evicted = oldest.next();
            oldest.remove();
            totalBytes -= evicted.chargedBytes;
            evicted.onEvicted();
        }
        entries.add(entry);
        entry.chargedBytes = bytes;
        totalBytes += bytes;
    }

    synchronized void remove(Entry entry) {
        if (entries.remove(entry)) {
            totalBytes -= entry.chargedBytes;
        }
    }
}
