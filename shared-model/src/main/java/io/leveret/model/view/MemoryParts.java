package io.leveret.model.view;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The categories of a node's memory breakdown that monitoring tools expect. */
public final class MemoryParts {
    /** Categories that are not measured, because they share the Java heap or do not exist in Leveret. */
    private static final List<String> UNMEASURED = List.of(
            "connection_readers",
            "connection_writers",
            "connection_channels",
            "connection_other",
            "queue_slave_procs",
            "quorum_queue_procs",
            "quorum_queue_dlx_procs",
            "stream_queue_procs",
            "stream_queue_replica_reader_procs",
            "stream_queue_coordinator_procs",
            "plugins",
            "metadata_store",
            "metadata_store_ets",
            "metrics",
            "mgmt_db",
            "mnesia",
            "quorum_ets",
            "other_ets",
            "msg_index",
            "atom",
            "reserved_unallocated");

    private MemoryParts() {}

    /** Returns the measured memory categories, plus a zero for each unmeasured one that monitoring tools expect. */
    public static Map<String, Object> completed(Map<String, Object> measured) {
        Map<String, Object> breakdown = new LinkedHashMap<>(measured);
        UNMEASURED.forEach(category -> breakdown.putIfAbsent(category, 0));
        return breakdown;
    }

    /** Returns each category as a percentage of the total, rounded up. */
    public static Map<String, Object> percentages(Map<String, Object> measured) {
        Map<String, Double> sizes = new LinkedHashMap<>();
        completed(measured).forEach((category, value) -> {
            if (value instanceof Number bytes) {
                sizes.put(category, bytes.doubleValue());
            }
        });
        double sum = Math.max(
                1, sizes.values().stream().mapToDouble(Double::doubleValue).sum());
        Map<String, Object> percentages = new LinkedHashMap<>(Map.of("total", 100));
        sizes.forEach((category, bytes) -> percentages.put(category, (int) Math.ceil(100 * bytes / sum)));
        return percentages;
    }
}
