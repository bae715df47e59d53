package io.leveret.node.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.leveret.model.Plugins;
import io.leveret.model.RabbitMq;
import io.leveret.model.view.CounterSet;
import io.leveret.model.view.NamedFeature;
import io.leveret.model.view.NodeFigures;
import io.leveret.model.view.NodeFigures.Application;
import io.leveret.model.view.Rate;
import io.leveret.model.view.Window;
import io.leveret.node.clients.AcceptLimit;
import io.leveret.node.journal.JournalStatistics;
import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Reports the resource usage of the node's process. Thread-safe. */
public final class ProcessStatistics {
    private static final List<NamedFeature> MECHANISMS = List.of(
            new NamedFeature("PLAIN", "SASL PLAIN authentication mechanism", true),
            new NamedFeature("AMQPLAIN", "QPid AMQPLAIN mechanism", true));
    private static final Path PROC_STATUS = Path.of("/proc/self/status");
    private static final Path PROC_IO = Path.of("/proc/self/io");
    private static final double NANOS_PER_MILLI = 1e6;

    private static final long MAX_THREADS = 1_048_576;

    private final NodeInfo nodeInfo;
    private final NodeClock clock;
    private final Rates rates;

    ProcessStatistics(NodeInfo nodeInfo, NodeClock clock, Rates rates) {
        this.nodeInfo = nodeInfo;
        this.clock = clock;
        this.rates = rates;
    }

    NodeFigures snapshot(int sockets) {
        long memory = nodeInfo.memoryUsedBytes().getAsLong();
        long freeDiskBytes = nodeInfo.diskFreeBytes().getAsLong();
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long openFiles = system.getOpenFileDescriptorCount();
        long threads = ManagementFactory.getThreadMXBean().getThreadCount();
        return new NodeFigures(
                Long.toString(ProcessHandle.current().pid()),
                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - nodeInfo.startedNanos()),
                Runtime.getRuntime().availableProcessors(),
                0,
                memory,
                rates.recordGauge(Window.Figures.NODES, nodeInfo.node(), "mem_used", memory),
                nodeInfo.memoryLimitBytes().getAsLong(),
                nodeInfo.isMemoryLow().getAsBoolean(),
                heapUsed(),
                Runtime.getRuntime().maxMemory(),
                freeDiskBytes,
                rates.recordGauge(Window.Figures.NODES, nodeInfo.node(), "disk_free", freeDiskBytes),
                nodeInfo.diskLowBytes().getAsLong(),
                nodeInfo.isDiskLow().getAsBoolean(),
                nodeInfo.isDiskStalled().getAsBoolean(),
                openFiles,
                rates.recordGauge(Window.Figures.NODES, nodeInfo.node(), "fd_used", openFiles),
                system.getMaxFileDescriptorCount(),
                (long) sockets,
                rates.recordGauge(Window.Figures.NODES, nodeInfo.node(), "sockets_used", sockets),
                AcceptLimit.maxSockets(system.getMaxFileDescriptorCount()),
                threads,
                rates.recordGauge(Window.Figures.NODES, nodeInfo.node(), "proc_used", threads),
                MAX_THREADS,
                nodeInfo.netTickSeconds(),
                "basic",
                "rss",
                nodeInfo.dataDirectory().toString(),
                nodeInfo.logFiles(),
                List.of(),
                plugins(),
                LocalStatistics.EXCHANGE_TYPES,
                MECHANISMS,
                applications(),
                ioTimes());
    }

    /** Returns the used heap. Like the reported memory usage, it excludes the Eden space, which is mostly garbage. */
    private static long heapUsed() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
    }

    private List<String> plugins() {
        return Plugins.with(nodeInfo.optionalPlugins());
    }

    private List<Application> applications() {
        List<Application> applications = new ArrayList<>();
        applications.add(new Application("leveret", "Leveret", nodeInfo.version()));
        applications.add(new Application("rabbit", "The RabbitMQ whose interfaces Leveret has", RabbitMq.VERSION));
        plugins().forEach(name -> applications.add(new Application(name, "A part of Leveret", RabbitMq.VERSION)));
        return applications;
    }

    private Map<String, Object> ioTimes() {
        JournalStatistics journal = nodeInfo.journal().get();
        Map<String, Object> times = new LinkedHashMap<>();
        putLatency(times, "io_read_avg_time", journal.readRecords(), journal.readNanos());
        putLatency(times, "io_write_avg_time", journal.groups(), journal.writeNanos());
        putLatency(times, "io_sync_avg_time", journal.fsyncs(), journal.fsyncNanos());
        putLatency(times, "io_seek_avg_time", 0, 0);
        return times;
    }

    /** Adds the mean latency since startup, in ms. The metric's rate field holds the mean since the last sample. */
    private void putLatency(Map<String, Object> times, String name, long count, long nanos) {
        Rate recentCount = rates.recordCounter(Window.Figures.NODES, nodeInfo.node(), name + " count", count);
        Rate recentNanos = rates.recordCounter(Window.Figures.NODES, nodeInfo.node(), name + " nanos", nanos);
        times.put(name, meanMillis((double) nanos, (double) count));
        times.put(name + "_details", new Rate(meanMillis(recentNanos.rate(), recentCount.rate())));
    }

    private static double meanMillis(double nanos, double count) {
        return count == 0 ? 0 : nanos / count / NANOS_PER_MILLI;
    }

    /** Process counters since startup. The disk counters match those exported to Prometheus. */
    CounterSet counters() {
        JournalStatistics journal = nodeInfo.journal().get();
        Map<String, Long> counts = systemCounters();
        counts.put("io_read_count", journal.readRecords());
        counts.put("io_write_count", journal.groups());
        counts.put("io_write_bytes", journal.writtenBytes() + journal.copiedBytes());
        counts.put("io_sync_count", journal.fsyncs());
        // Always 0: all I/O is positional, and there is no file handle cache.
        counts.put("io_seek_count", 0L);
        counts.put("io_reopen_count", 0L);
        counts.put("msg_store_read_count", journal.readRecords());
        counts.put("msg_store_write_count", journal.appendedRecords());
        return rates.recordNodeCounters(nodeInfo.node(), counts);
    }

    /** Counters from the JVM and the operating system, keyed by their API names. */
    public static Map<String, Long> systemCounters() {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(
                "gc_num",
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .filter(count -> count > 0)
                        .sum());
        counts.put("io_read_bytes", readProcFile(PROC_IO).getOrDefault("read_bytes", 0L));
        return counts;
    }

    Map<String, Object> memory() {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        MemoryUsage nonHeap = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
        long buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        long resident = readProcFile(PROC_STATUS).getOrDefault("VmRSS", heap.getCommitted() / 1024) * 1024;
        long used = heap.getUsed() + nonHeap.getUsed() + buffers;
        Map<String, Object> memory = new LinkedHashMap<>();
        memory.put("binary", buffers);
        memory.put("code", nonHeap.getUsed());
        // Cap at the used heap, because a message body that several queues share is counted once per queue.
        long bodies = Math.min(heap.getUsed(), nodeInfo.bodyBytes().getAsLong());
        memory.put("queue_procs", bodies);
        memory.put("other_proc", heap.getUsed() - bodies);
        memory.put("allocated_unused", Math.max(0, heap.getCommitted() - heap.getUsed()));
        memory.put("other_system", Math.max(0, resident - heap.getCommitted() - nonHeap.getCommitted() - buffers));
        memory.put("strategy", "rss");
        memory.put(
                "total",
                Map.of("rss", resident, "erlang", used, "allocated", heap.getCommitted() + nonHeap.getCommitted()));
        return memory;
    }

    /** Parses the {@code name: number …} lines of a /proc file. */
    private static Map<String, Long> readProcFile(Path file) {
        Map<String, Long> numbers = new HashMap<>();
        try {
            for (String line : Files.readAllLines(file)) {
                int colon = line.indexOf(':');
                String[] tokens = colon < 0
                        ? new String[0]
                        : line.substring(colon + 1).strip().split("\\s+");
                if (tokens.length > 0 && tokens[0].matches("[0-9]{1,18}")) {
                    numbers.put(line.substring(0, colon), Long.parseLong(tokens[0]));
                }
            }
        } catch (IOException e) {
            // Not Linux, or no permission: omit these metrics.
        }
        return numbers;
    }
}
