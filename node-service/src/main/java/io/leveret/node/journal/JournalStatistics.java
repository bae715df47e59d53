package io.leveret.node.journal;

/**
 * Counters since the start, and current sizes.
 *
 * @param fsyncMicros histogram of the log's fsyncs: entry n counts those that took from 2^(n-1) to 2^n microseconds,
 *     the last entry counts all longer ones
 * @param copiedBytes bytes copied to segments, from the log or from sparse segments
 */
public record JournalStatistics(
        long appendedRecords,
        long appendedBytes,
        long groups,
        long writtenBytes,
        long writeNanos,
        long fsyncs,
        long fsyncNanos,
        long[] fsyncMicros,
        long readRecords,
        long readNanos,
        long copiedBytes,
        long releasedFiles,
        long bufferedBytes,
        int logFiles,
        int segments,
        long segmentBytes,
        boolean isCongested,
        boolean isDiskFull) {}
