package io.leveret.node.runtime;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads this process's memory usage from Linux and the JVM. */
final class ProcessMemory implements MemoryReadings {
    /** The heap counts as full above this old-generation occupancy. bin/run-node makes G1 collect much earlier. */
    private static final double HEAP_FULL_RATIO = 0.8;

    private static final Path PROC_STATUS = Path.of("/proc/self/status");

    private final List<MemoryPoolMXBean> heapPools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    private final List<BufferPoolMXBean> directPools =
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .toList();
    private final @Nullable MemoryPoolMXBean oldGenPool = heapPools.stream()
            .filter(pool -> pool.getName().matches(".*(Old|Tenured).*"))
            .findFirst()
            .orElse(null);

    /** Non-null if the collector is not generational, like Shenandoah, or ZGC before Java 23. */
    private final @Nullable MemoryPoolMXBean singleHeapPool = heapPools.size() == 1 ? heapPools.get(0) : null;

    /** The JVM takes both cgroup v1 and v2 limits into account. */
    @Override
    public long physicalBytes() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    }

    @Override
    public long maxHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Resident memory, minus unused heap. The young generation counts as unused, because it is mostly garbage. */
    @Override
    public long usedBytes() {
        long unusedHeapBytes = 0;
        for (MemoryPoolMXBean pool : heapPools) {
            MemoryUsage usage = pool.getUsage();
            if (usage != null) {
                unusedHeapBytes += usage.getCommitted() - survivedBytes(pool, usage);
            }
        }
        // Untouched heap pages are not resident, so subtracting the unused heap may underestimate the usage.
        return Math.max(oldGenBytes() + nonHeapBytes(), residentBytes() - unusedHeapBytes);
    }

    private long survivedBytes(MemoryPoolMXBean pool, MemoryUsage usage) {
        if (pool.equals(singleHeapPool)) {
            return oldGenBytes();
        }
        return pool.getName().contains("Eden") || pool.getName().contains("Young") ? 0 : usage.getUsed();
    }

    /** Classes, compiled code and direct buffers. */
    private long nonHeapBytes() {
        return ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage().getUsed()
                + directPools.stream()
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    @Override
    public long oldGenBytes() {
        MemoryUsage usage = oldGenUsage();
        return usage == null ? 0 : usage.getUsed();
    }

    @Override
    public boolean isHeapFull() {
        MemoryUsage usage = oldGenUsage();
        return usage != null && usage.getMax() > 0 && usage.getUsed() > HEAP_FULL_RATIO * usage.getMax();
    }

    /** For a non-generational collector, the objects that survived the last collection count as old. */
    private @Nullable MemoryUsage oldGenUsage() {
        if (singleHeapPool != null) {
            return singleHeapPool.getCollectionUsage();
        }
        return oldGenPool == null ? null : oldGenPool.getUsage();
    }

    @Override
    public void collect() {
        ManagementFactory.getMemoryMXBean().gc();
    }

    private static long residentBytes() {
        long heapBytes = Runtime.getRuntime().totalMemory();
        try {
            String status = Files.readString(PROC_STATUS, StandardCharsets.ISO_8859_1);
            long resident = statusBytes(status, "VmRSS:");
            // ZGC's heap is shared memory. Non-generational ZGC maps it three times, and Linux counts each mapping.
            long overcounted = Math.max(0, statusBytes(status, "RssShmem:") - heapBytes);
            return resident > 0 ? resident - overcounted : heapBytes;
        } catch (IOException | NumberFormatException e) {
            return heapBytes; // the file only exists on Linux
        }
    }

    /** Parses a field of /proc/self/status, in bytes. Returns 0 if it is missing. */
    private static long statusBytes(String status, String field) {
        int index = status.indexOf(field);
        return index < 0
                ? 0
                : 1024
                        * Long.parseLong(status.substring(index + field.length(), status.indexOf("kB", index))
                                .strip());
    }
}
