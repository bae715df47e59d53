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

/** The resources that the process of a node uses. Any thread. */
public final class ProcessStatistics {
    private static final List<NamedFeature> MECHANISMS = List.of(
            new NamedFeature("PLAIN", "SASL PLAIN authentication mechanism", true),
            new NamedFeature("AMQPLAIN", "QPid AMQPLAIN mechanism", true));
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Path IO = Path.of("/proc/self/io");
    private static final double NANOS_PER_MILLI = 1e6;

    private static final long THREADS_MAX = 1_048_576;

    private final NodeInfo facts;
    private final NodeClock clock;
    private final Rates rates;

    ProcessStatistics(NodeInfo facts, NodeClock clock, Rates rates) {
        this.facts = facts;
        this.clock = clock;
        this.rates = rates;
    }

    NodeFigures now(int sockets) {
        long memory = facts.memoryUsedBytes().getAsLong();
        long free = facts.diskFreeBytes().getAsLong();
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long files = system.getOpenFileDescriptorCount();
        long threads = ManagementFactory.getThreadMXBean().getThreadCount();
        return new NodeFigures(
                Long.toString(ProcessHandle.current().pid()),
                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - facts.startedNanos()),
                Runtime.getRuntime().availableProcessors(),
                0,
                memory,
                rates.gauge(Window.Figures.NODES, facts.node(), "mem_used", memory),
                facts.memoryLimitBytes().getAsLong(),
                facts.isMemoryLow().getAsBoolean(),
                heapUsed(),
                Runtime.getRuntime().maxMemory(),
                free,
                rates.gauge(Window.Figures.NODES, facts.node(), "disk_free", free),
                facts.diskLowBytes().getAsLong(),
                facts.isDiskLow().getAsBoolean(),
                facts.isDiskHanging().getAsBoolean(),
                files,
                rates.gauge(Window.Figures.NODES, facts.node(), "fd_used", files),
                system.getMaxFileDescriptorCount(),
                (long) sockets,
                rates.gauge(Window.Figures.NODES, facts.node(), "sockets_used", sockets),
                AcceptLimit.socketsMax(system.getMaxFileDescriptorCount()),
                threads,
                rates.gauge(Window.Figures.NODES, facts.node(), "proc_used", threads),
                THREADS_MAX,
                facts.netTickSeconds(),
                "basic",
                "rss",
                facts.data().toString(),
                facts.logFiles(),
                List.of(),
                plugins(),
                LocalStatistics.EXCHANGE_TYPES,
                MECHANISMS,
                applications(),
                ioTimes());
    }

    /** Without new objects, like the memory in use: nearly all of them are garbage. */
    private static long heapUsed() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                .mapToLong(pool -> pool.getUsage().getUsed())
                .sum();
    }

    private List<String> plugins() {
        return Plugins.with(facts.optionalPlugins());
    }

    private List<Application> applications() {
        List<Application> all = new ArrayList<>();
        all.add(new Application("leveret", "Leveret", facts.version()));
        all.add(new Application("rabbit", "The RabbitMQ whose interfaces Leveret has", RabbitMq.VERSION));
        plugins().forEach(name -> all.add(new Application(name, "A part of Leveret", RabbitMq.VERSION)));
        return all;
    }

    private Map<String, Object> ioTimes() {
        JournalStatistics journal = facts.journal().get();
        Map<String, Object> times = new LinkedHashMap<>();
        putTime(times, "io_read_avg_time", journal.readRecords(), journal.readNanos());
        putTime(times, "io_write_avg_time", journal.groups(), journal.writeNanos());
        putTime(times, "io_sync_avg_time", journal.fsyncs(), journal.fsyncNanos());
        putTime(times, "io_seek_avg_time", 0, 0);
        return times;
    }

    /** Adds the mean milliseconds since the start. Their "rate" is the mean since the last reading. */
    private void putTime(Map<String, Object> times, String name, long count, long nanos) {
        Rate recentCount = rates.counter(Window.Figures.NODES, facts.node(), name + " count", count);
        Rate recentNanos = rates.counter(Window.Figures.NODES, facts.node(), name + " nanos", nanos);
        times.put(name, meanMillis((double) nanos, (double) count));
        times.put(name + "_details", new Rate(meanMillis(recentNanos.rate(), recentCount.rate())));
    }

    private static double meanMillis(double nanos, double count) {
        return count == 0 ? 0 : nanos / count / NANOS_PER_MILLI;
    }

    /** The counters of the process since its start. Those of the disk are the same as for Prometheus. */
    CounterSet counters() {
        JournalStatistics journal = facts.journal().get();
        Map<String, Long> counts = counts();
        counts.put("io_read_count", journal.readRecords());
        counts.put("io_write_count", journal.groups());
        counts.put("io_write_bytes", journal.writtenBytes() + journal.copiedBytes());
        counts.put("io_sync_count", journal.fsyncs());
        // Each read and write names its offset, and there is no cache of file handles.
        counts.put("io_seek_count", 0L);
        counts.put("io_reopen_count", 0L);
        counts.put("msg_store_read_count", journal.readRecords());
        counts.put("msg_store_write_count", journal.appendedRecords());
        return rates.counters(facts.node(), counts);
    }

    /** What Java and the system count, by their names in the views. */
    public static Map<String, Long> counts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(
                "gc_num",
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                        .filter(count -> count > 0)
                        .sum());
        counts.put("io_read_bytes", numbers(IO).getOrDefault("read_bytes", 0L));
        return counts;
    }

    /** The use of the process's memory, in bytes. */
    Map<String, Object> memory() {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        MemoryUsage other = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
        long buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
        long resident = numbers(STATUS).getOrDefault("VmRSS", heap.getCommitted() / 1024) * 1024;
        long used = heap.getUsed() + other.getUsed() + buffers;
        Map<String, Object> memory = new LinkedHashMap<>();
        memory.put("binary", buffers);
        memory.put("code", other.getUsed());
        // Several queues may count the same body.
        long bodies = Math.min(heap.getUsed(), facts.bodyBytes().getAsLong());
        memory.put("queue_procs", bodies);
        memory.put("other_proc", heap.getUsed() - bodies);
        memory.put("allocated_unused", Math.max(0, heap.getCommitted() - heap.getUsed()));
        memory.put("other_system", Math.max(0, resident - heap.getCommitted() - other.getCommitted() - buffers));
        memory.put("strategy", "rss");
        memory.put(
                "total",
                Map.of("rss", resident, "erlang", used, "allocated", heap.getCommitted() + other.getCommitted()));
        return memory;
    }

    /** The lines {@code name: number …} of a system file. */
    private static Map<String, Long> numbers(Path file) {
        Map<String, Long> numbers = new HashMap<>();
        try {
            for (String line : Files.readAllLines(file)) {
                int colon = line.indexOf(':');
                String[] words = colon < 0
                        ? new String[0]
                        : line.substring(colon + 1).strip().split("\\s+");
                if (words.length > 0 && words[0].matches("[0-9]{1,18}")) {
                    numbers.put(line.substring(0, colon), Long.parseLong(words[0]));
                }
            }
        } catch (IOException e) {
            // Other systems than Linux, or missing permissions: these figures are left out.
        }
        return numbers;
    }
}
