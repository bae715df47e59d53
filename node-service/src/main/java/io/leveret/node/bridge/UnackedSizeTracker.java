package io.leveret.node.bridge;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Tracks the sizes of a source's unacknowledged deliveries, by delivery tag. Not thread-safe. */
final class UnackedSizeTracker {
    private final NavigableMap<Long, Long> sizes = new TreeMap<>();

    void add(long tag, long bytes) {
        sizes.put(tag, bytes);
    }

    /** Removes the acknowledged deliveries, and returns their total size in bytes. */
    long acknowledge(long tag, boolean isMultiple) {
        Map<Long, Long> acknowledged = sizes.subMap(isMultiple ? 0 : tag, true, tag, true);
        long bytes = acknowledged.values().stream().mapToLong(Long::longValue).sum();
        acknowledged.clear();
        return bytes;
    }
}
