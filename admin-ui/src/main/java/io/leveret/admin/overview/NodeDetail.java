package io.leveret.admin.overview;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.CounterSet;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Additional statistics for a node's detail page. The lists are empty if the node is down. */
public record NodeDetail(NodeView node) {
    /** Readable names for the keys of the memory breakdown. */
    private static final Map<String, String> MEMORY_LABELS = Map.of(
            "queue_procs",
            "Messages in queues",
            "other_proc",
            "Other heap in use",
            "allocated_unused",
            "Heap allocated but unused",
            "binary",
            "Off-heap buffers",
            "code",
            "Code and classes",
            "other_system",
            "Other process memory");

    private static final Map<String, String> COUNTER_LABELS = Map.ofEntries(
            Map.entry("connection_created", "Connections opened"),
            Map.entry("connection_closed", "Connections closed"),
            Map.entry("channel_created", "Channels opened"),
            Map.entry("channel_closed", "Channels closed"),
            Map.entry("queue_declared", "Queues declared by its clients"),
            Map.entry("queue_created", "Queues created here"),
            Map.entry("queue_deleted", "Queues deleted here"),
            Map.entry("gc_num", "Garbage collections"),
            Map.entry("io_read_count", "Journal records read"),
            Map.entry("io_write_count", "Journal writes"),
            Map.entry("io_sync_count", "Journal fsyncs"),
            Map.entry("msg_store_write_count", "Journal records written"),
            Map.entry("io_read_bytes", "Bytes read from disk"),
            Map.entry("io_write_bytes", "Bytes written to disk"));

    /** A counter's total since the node started, and its current rate. */
    public record Counter(String name, String total, String perSecond) {}

    /** One category of the memory breakdown. */
    public record MemoryCategory(String name, long bytes, String size) {}

    public List<Counter> counters() {
        CounterSet counters = node.counters();
        List<Counter> rows = new ArrayList<>();
        if (counters != null) {
            counters.counts()
                    .forEach((name, count) -> rows.add(new Counter(
                            COUNTER_LABELS.getOrDefault(name, name),
                            name.endsWith("_bytes") ? Formats.bytes(count.total()) : Formats.number(count.total()),
                            name.endsWith("_bytes")
                                    ? Formats.bytes(Math.round(count.perSecond()))
                                    : Formats.rate(count.perSecond()))));
            // Hide the other counters, which exist only for compatibility with tools.
            rows.removeIf(counter -> !COUNTER_LABELS.containsValue(counter.name()));
            rows.sort(Comparator.comparing(Counter::name));
        }
        return rows;
    }

    /** Returns the memory breakdown, largest first. */
    public List<MemoryCategory> memory() {
        Map<String, Object> memory = node.memory();
        List<MemoryCategory> categories = new ArrayList<>();
        if (memory != null) {
            memory.forEach((name, bytes) -> {
                if (bytes instanceof Number number) {
                    categories.add(new MemoryCategory(
                            MEMORY_LABELS.getOrDefault(name, name), number.longValue(), Formats.bytes(number)));
                }
            });
            categories.sort(Comparator.comparingLong(MemoryCategory::bytes).reversed());
        }
        return categories;
    }

    public long memoryMax() {
        return memory().stream().mapToLong(MemoryCategory::bytes).max().orElse(1);
    }

    /** Returns labelled details of the node's process, limits and data directory. */
    public Map<String, String> facts() {
        NodeFigures stats = node.figures();
        Map<String, String> facts = new LinkedHashMap<>();
        if (stats != null) {
            facts.put("Process", stats.processId() == null ? Formats.UNKNOWN : stats.processId());
            facts.put("Processors", Formats.number(stats.processors()));
            facts.put("Threads", Formats.number(stats.threadsUsed()));
            facts.put("Sockets", Formats.number(stats.socketsUsed()));
            facts.put("Memory high watermark", Formats.bytes(stats.memoryLimit()));
            facts.put("Maximum heap", Formats.bytes(stats.heapMax()));
            facts.put("Disk free limit", Formats.bytes(stats.diskFreeLimit()));
            facts.put("Heartbeat timeout", stats.netTicktime() == null ? Formats.UNKNOWN : stats.netTicktime() + " s");
            facts.put("Data directory", stats.dataFolder() == null ? Formats.UNKNOWN : stats.dataFolder());
        }
        facts.put(
                "Metadata",
                !node.isRunning() ? Formats.UNKNOWN : node.isRaftLeader() ? "Raft leader" : "Raft follower");
        return facts;
    }
}
