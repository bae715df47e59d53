package io.leveret.node.journal;

/** The journal's counters since startup, and its current sizes. {@code copiedBytes} is data moved by compaction. */
public record JournalStatistics(
        long appendedRecords,
        long groups,
        long writtenBytes,
        long writeNanos,
        long fsyncs,
        long fsyncNanos,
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
