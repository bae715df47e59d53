package io.leveret.node.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;

/**
 * The memory outside of the heap that the buffers of sockets and files share. Its size is that of the heap, or {@code
 * -XX:MaxDirectMemorySize}. When it is used up, whoever asks for more fails, also the journal. So clients get no more
 * than half of it. Any thread.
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

    /** Whether half of it is used, so that clients must do with small buffers. */
    public static boolean isScarce() {
        return DIRECT_POOL.getMemoryUsed() > MAX_BYTES / 2;
    }

    /**
     * Whether the error tells that this memory is used up. The heap may have plenty of room then, so the node can go on
     * without what failed.
     */
    public static boolean isExhausted(Throwable error) {
        return error instanceof OutOfMemoryError
                && error.getMessage() != null
                && error.getMessage().contains("direct");
    }
}
