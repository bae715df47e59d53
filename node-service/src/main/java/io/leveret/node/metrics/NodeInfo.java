package io.leveret.node.metrics;

import io.leveret.node.journal.JournalStatistics;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Static information about a node, and suppliers of its live metrics. {@code optionalPlugins} lists the enabled
 * plugins, and {@code bodyBytes} is the total size of the message bodies that queues hold in memory.
 */
public record NodeInfo(
        String node,
        String version,
        Path dataDirectory,
        List<String> logFiles,
        List<String> optionalPlugins,
        int netTickSeconds,
        long startedNanos,
        BooleanSupplier isMemoryLow,
        LongSupplier memoryUsedBytes,
        LongSupplier memoryLimitBytes,
        BooleanSupplier isDiskLow,
        BooleanSupplier isDiskStalled,
        LongSupplier diskFreeBytes,
        LongSupplier diskLowBytes,
        LongSupplier bodyBytes,
        Supplier<JournalStatistics> journal) {}
