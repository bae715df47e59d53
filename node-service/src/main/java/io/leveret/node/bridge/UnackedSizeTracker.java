package io.leveret.node.bridge;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The sizes of the deliveries that a source has not acknowledged, by their tags. One thread. */
final class UnackedSizeTracker {
    private final NavigableMap<Long, Long> sizes = new TreeMap<>();

    void add(long tag, long bytes) {
        sizes.put(tag, bytes);
    }

    /** @return the bytes that this frees */
    long acknowledge(long tag, boolean isMultiple) {
        Map<Long, Long> acknowledged = sizes.subMap(isMultiple ? 0 : tag, true, tag, true);
        long bytes = acknowledged.values().stream().mapToLong(Long::longValue).sum();
        acknowledged.clear();
        return bytes;
    }
}
