package io.leveret.node.journal;

import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * A file of live records copied from the write-ahead log, grouped by stream, with an index in a second file. Written by
 * the journal's background thread. Other threads only decrement its counts of live records.
 */
final class Segment {
    static final String DATA_PREFIX = "segment-";

    /** Consecutive records of one stream. A discard has no size, so each record counts with the run's mean size. */
    record Run(long stream, int start, int end, int count, int liveCount) {
        int meanBytes() {
            return (end - start) / count;
        }
    }

    /** The runs (consecutive records of one stream) that one reclaim job added, sorted by offset. */
    private static final class Batch {
        final int[] starts;
        final long[] streams;
        final int[] meanBytes;
        final AtomicIntegerArray liveCounts;

        Batch(Run[] runs) {
            starts = new int[runs.length];
            streams = new long[runs.length];
            meanBytes = new int[runs.length];
            liveCounts = new AtomicIntegerArray(runs.length);
            for (int i = 0; i < runs.length; i++) {
                starts[i] = runs[i].start;
                streams[i] = runs[i].stream;
                meanBytes[i] = runs[i].meanBytes();
                liveCounts.set(i, runs[i].liveCount);
            }
        }
    }

    final long number;
    final FileAppender data;
    final FileAppender index;
    private final AtomicInteger liveBytes = new AtomicInteger();
    private volatile Batch[] batches = {};
    private volatile int totalBytes;
    private volatile boolean isClosed;

    Segment(long number, LogFile dataFile, LogFile indexFile, Manifest.Extent extent) {
        this.number = number;
        long base = Positions.inSegment(number, 0);
        this.data = new FileAppender(dataFile, base, extent.dataEnd());
        this.index = new FileAppender(indexFile, base, extent.indexEnd());
    }

    static String dataName(long number) {
        return String.format(DATA_PREFIX + "%016x", number);
    }

    static String indexName(long number) {
        return String.format("index-%016x", number);
    }

    Manifest.Extent extent() {
        return new Manifest.Extent(number, Math.toIntExact(data.end()), Math.toIntExact(index.end()));
    }

    /** Registers newly copied runs of records. */
    void add(Run[] runs) {
        if (runs.length > 0) {
            Batch[] extended = Arrays.copyOf(batches, batches.length + 1);
            extended[batches.length] = new Batch(runs);
            batches = extended;
            for (Run run : runs) {
                liveBytes.addAndGet(run.liveCount * run.meanBytes());
                totalBytes += run.count * run.meanBytes();
            }
        }
    }

    void discard(long stream, int offset) {
        Batch[] snapshot = batches;
        for (int i = snapshot.length - 1; i >= 0; i--) {
            Batch batch = snapshot[i];
            if (batch.starts[0] <= offset) {
                int found = Arrays.binarySearch(batch.starts, offset);
                int run = found >= 0 ? found : -found - 2;
                if (batch.streams[run] == stream) {
                    batch.liveCounts.decrementAndGet(run);
                    liveBytes.addAndGet(-batch.meanBytes[run]);
                }
                return;
            }
        }
    }

    /** Marks all records of these streams as not live. */
    void drop(Set<Long> streams) {
        for (Batch batch : batches) {
            for (int run = 0; run < batch.streams.length; run++) {
                if (streams.contains(batch.streams[run])) {
                    liveBytes.addAndGet(-batch.liveCounts.getAndSet(run, 0) * batch.meanBytes[run]);
                }
            }
        }
    }

    /** The ids of the streams that have records in this segment, in ascending order. */
    long[] streams() {
        return Arrays.stream(batches)
                .flatMapToLong(batch -> Arrays.stream(batch.streams))
                .distinct()
                .sorted()
                .toArray();
    }

    void close() {
        isClosed = true;
    }

    /** Whether at most half of the bytes are live, so that copying them takes no more space than it frees. */
    boolean isSparse() {
        return isClosed && 2L * liveBytes.get() <= totalBytes;
    }

    int liveBytes() {
        return liveBytes.get();
    }

    int totalBytes() {
        return totalBytes;
    }
}
