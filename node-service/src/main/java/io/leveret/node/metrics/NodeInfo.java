package io.leveret.node.metrics;

import io.leveret.node.journal.JournalStatistics;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Facts about a node, and the sources of its figures.
 *
 * @param optionalPlugins those that are enabled
 * @param isMemoryLow the memory alarm
 * @param isDiskLow the disk alarm
 * @param isDiskStalled whether the disk does not answer
 * @param bodyBytes the bodies of messages that queues have in memory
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
