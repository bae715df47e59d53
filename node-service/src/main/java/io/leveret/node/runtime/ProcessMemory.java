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
    private static final String RESIDENT = "VmRSS:";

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
                idle += usage.getCommitted() - (pool.getName().contains("Eden") ? 0 : usage.getUsed());
            }
        }
        // Committed memory that was never used is not resident, so the difference can be too low.
        return Math.max(oldBytes() + besideTheHeapBytes(), residentBytes() - idle);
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
        MemoryUsage usage = old == null ? null : old.getUsage();
        return usage == null ? 0 : usage.getUsed();
    }

    @Override
    public boolean isHeapFull() {
        MemoryUsage usage = old == null ? null : old.getUsage();
        return usage != null && usage.getMax() > 0 && usage.getUsed() > HEAP_FULL * usage.getMax();
    }

    @Override
    public void collect() {
        ManagementFactory.getMemoryMXBean().gc();
    }

    private static long residentBytes() {
        try {
            String status = Files.readString(STATUS, StandardCharsets.ISO_8859_1);
            int at = status.indexOf(RESIDENT);
            if (at >= 0) {
                return Long.parseLong(status.substring(at + RESIDENT.length(), status.indexOf("kB", at))
                                .strip())
                        * 1024;
            }
        } catch (IOException | NumberFormatException e) {
            // Other systems than Linux have no such file, so the size of the heap is used.
        }
        return Runtime.getRuntime().totalMemory();
    }
}
