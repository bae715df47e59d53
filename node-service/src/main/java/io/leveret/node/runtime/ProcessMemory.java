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

/** The memory of this process, according to Linux and the virtual machine. */
final class ProcessMemory implements MemoryReadings {
    /** bin/run-node has G1 collect old objects well before this. */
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

    /** Set if the collector has no generations, like ZGC before Java 23 and Shenandoah. */
    private final @Nullable MemoryPoolMXBean singleHeapPool = heapPools.size() == 1 ? heapPools.get(0) : null;

    /** The virtual machine supports both versions of control groups. */
    @Override
    public long physicalBytes() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    }

    @Override
    public long maxHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /**
     * The resident memory, without the unused parts of the heap. New objects count as unused, because nearly all of
     * them are garbage.
     */
    @Override
    public long usedBytes() {
        long unusedHeapBytes = 0;
        for (MemoryPoolMXBean pool : heapPools) {
            MemoryUsage usage = pool.getUsage();
            if (usage != null) {
                unusedHeapBytes += usage.getCommitted() - survivedBytes(pool, usage);
            }
        }
        // Committed memory that was never used is not resident, so the difference can be too low.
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

    /** Without generations, the old objects are those that the last collection left. */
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
            // The heap of ZGC is shared memory. Without generations it is mapped three times, and Linux counts each
            // mapping.
            long overcounted = Math.max(0, statusBytes(status, "RssShmem:") - heapBytes);
            return resident > 0 ? resident - overcounted : heapBytes;
        } catch (IOException | NumberFormatException e) {
            return heapBytes; // other systems than Linux have no such file
        }
    }

    /** 0 if the field is missing. */
    private static long statusBytes(String status, String field) {
        int index = status.indexOf(field);
        return index < 0
                ? 0
                : 1024
                        * Long.parseLong(status.substring(index + field.length(), status.indexOf("kB", index))
                                .strip());
    }
}
