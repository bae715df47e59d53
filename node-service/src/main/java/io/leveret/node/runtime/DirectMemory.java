package io.leveret.node.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;

/**
 * Monitors the direct memory for socket and file buffers, whose limit is {@code -XX:MaxDirectMemorySize} or else the
 * heap size. Clients may only use half, because exhaustion also fails the journal's allocations. Thread-safe.
 */
public final class DirectMemory {
    private static final BufferPoolMXBean DIRECT_POOL =
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                    .filter(pool -> pool.getName().equals("direct"))
                    .findFirst()
                    .orElseThrow();
    private static final long MAX_BYTES = readMaxBytes();

    private DirectMemory() {}

    private static long readMaxBytes() {
        String option = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue();
        long configured = Long.parseLong(option);
        return configured == 0 ? Runtime.getRuntime().maxMemory() : configured;
    }

    /** Whether more than half of the direct memory is in use. Client connections must then use small buffers. */
    public static boolean isScarce() {
        return DIRECT_POOL.getMemoryUsed() > MAX_BYTES / 2;
    }

    /** Whether the error reports exhausted direct memory. The heap may still be fine, so the node can keep running. */
    public static boolean isExhausted(Throwable error) {
        return error instanceof OutOfMemoryError
                && error.getMessage() != null
                && error.getMessage().contains("direct");
    }
}
