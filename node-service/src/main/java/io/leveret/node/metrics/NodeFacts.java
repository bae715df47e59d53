package io.leveret.node.metrics;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Facts about a node that are not counters.
 *
 * @param isMemoryLow the memory alarm
 * @param isDiskLow the disk alarm
 * @param isDiskHanging whether the disk does not answer
 */
public record NodeFacts(
        String node,
        String version,
        Path data,
        List<String> logFiles,
        int netTickSeconds,
        long startedNanos,
        BooleanSupplier isMemoryLow,
        LongSupplier memoryUsedBytes,
        LongSupplier memoryLimitBytes,
        BooleanSupplier isDiskLow,
        BooleanSupplier isDiskHanging,
        LongSupplier diskFreeBytes,
        LongSupplier diskLowBytes) {
    /** The RabbitMQ version whose interfaces Leveret implements. */
    public static final String COMPATIBLE_VERSION = "3.10.8";
}
