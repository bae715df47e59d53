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
    private static final double HEAP_FULL = 0.8;

    private static final Path STATUS = Path.of("/proc/self/status");

    private final List<MemoryPoolMXBean> heapPools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    private final List<BufferPoolMXBean> directPools =
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .toList();
    private final @Nullable MemoryPoolMXBean old = heapPools.stream()
            .filter(pool -> pool.getName().matches(".*(Old|Tenured).*"))
            .findFirst()
            .orElse(null);

    /** Set if the collector has no generations, like ZGC before Java 23 and Shenandoah. */
    private final @Nullable MemoryPoolMXBean wholeHeap = heapPools.size() == 1 ? heapPools.get(0) : null;

    /** The virtual machine supports both versions of control groups. */
    @Override
    public long physicalBytes() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
    }

    @Override
    public long heapBytesMax() {
        return Runtime.getRuntime().maxMemory();
    }

    /**
     * The resident memory, without the unused parts of the heap. New objects count as unused, because nearly all of
     * them are garbage.
     */
    @Override
    public long usedBytes() {
        long idle = 0;
        for (MemoryPoolMXBean pool : heapPools) {
            MemoryUsage usage = pool.getUsage();
            if (usage != null) {
                idle += usage.getCommitted() - survivedBytes(pool, usage);
            }
        }
        // Committed memory that was never used is not resident, so the difference can be too low.
        return Math.max(oldBytes() + besideTheHeapBytes(), residentBytes() - idle);
    }

    private long survivedBytes(MemoryPoolMXBean pool, MemoryUsage usage) {
        if (pool.equals(wholeHeap)) {
            return oldBytes();
        }
        return pool.getName().contains("Eden") || pool.getName().contains("Young") ? 0 : usage.getUsed();
    }

    /** Classes, compiled code and direct buffers. */
    private long besideTheHeapBytes() {
        return ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage().getUsed()
                + directPools.stream()
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    @Override
    public long oldBytes() {
        MemoryUsage usage = oldUsage();
        return usage == null ? 0 : usage.getUsed();
    }

    @Override
    public boolean isHeapFull() {
        MemoryUsage usage = oldUsage();
        return usage != null && usage.getMax() > 0 && usage.getUsed() > HEAP_FULL * usage.getMax();
    }

    /** Without generations, the old objects are those that the last collection left. */
    private @Nullable MemoryUsage oldUsage() {
        if (wholeHeap != null) {
            return wholeHeap.getCollectionUsage();
        }
        return old == null ? null : old.getUsage();
    }

    @Override
    public void collect() {
        ManagementFactory.getMemoryMXBean().gc();
    }

    private static long residentBytes() {
        long heapBytes = Runtime.getRuntime().totalMemory();
        try {
            String status = Files.readString(STATUS, StandardCharsets.ISO_8859_1);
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
        int at = status.indexOf(field);
        return at < 0
                ? 0
                : 1024
                        * Long.parseLong(status.substring(at + field.length(), status.indexOf("kB", at))
                                .strip());
    }
}
