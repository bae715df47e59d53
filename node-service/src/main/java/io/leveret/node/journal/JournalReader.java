package io.leveret.node.journal;

import io.leveret.node.runtime.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves journal reads on the reader thread, in request order. A reclaimed file is reused only after all earlier reads
 * finish (see {@link #fence}). The request queue stays small because each caller limits its reads in flight.
 */
final class JournalReader {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReader.class);

    @FunctionalInterface
    interface FileLocator {
        @Nullable
        LogFile find(long position);
    }

    private record Job(
            long stream,
            long[] positions,
            @Nullable ReadCallback callback,
            @Nullable Runnable fence) {}

    private final AppendBuffer buffer;
    private final FileLocator fileLocator;
    private final FileWindow window = new FileWindow();
    private final ConcurrentLinkedQueue<Job> jobs = new ConcurrentLinkedQueue<>();
    private final LongAdder recordsRead = new LongAdder();
    private final LongAdder readNanos = new LongAdder();
    private final NodeClock clock;

    JournalReader(AppendBuffer buffer, FileLocator fileLocator, NodeClock clock) {
        this.clock = clock;
        this.buffer = buffer;
        this.fileLocator = fileLocator;
    }

    void read(long stream, long[] positions, ReadCallback callback) {
        jobs.add(new Job(stream, positions, callback, null));
    }

    /** Runs the task on the reader thread after all reads requested so far. */
    void fence(Runnable task) {
        jobs.add(new Job(0, new long[0], null, task));
    }

    /** Serves one request. Returns false if none is pending. */
    boolean step() {
        Job job = jobs.poll();
        if (job == null) {
            return false;
        }
        ReadCallback callback = job.callback;
        if (callback != null) {
            long start = clock.nanoTime();
            for (int i = 0; i < job.positions.length; i++) {
                readRecord(job, i, callback);
            }
            window.releaseLargeBuffer();
            readNanos.add(clock.nanoTime() - start);
            recordsRead.add(job.positions.length);
            callback.onFinished();
        }
        if (job.fence != null) {
            window.reset();
            job.fence.run();
        }
        return true;
    }

    private void readRecord(Job job, int index, ReadCallback callback) {
        long position = job.positions[index];
        ByteBuffer buffered = buffer.copyIfBuffered(position);
        if (buffered != null) {
            deliverBuffered(job.stream, index, buffered, callback);
            return;
        }
        LogFile file = fileLocator.find(position);
        if (file == null) {
            callback.onCorrupt(index, "no file holds position " + position);
            return;
        }
        try {
            ByteBuffer payload = window.readRecord(file, position, readAheadBytes(job.positions, index));
            if (payload == null) {
                callback.onCorrupt(index, "the record at position " + position + " is corrupt");
            } else if (window.stream() != job.stream || window.type() > Journal.MAX_TYPE) {
                callback.onCorrupt(index, "position " + position + " belongs to another stream");
            } else {
                callback.onRecord(index, window.type(), payload);
            }
        } catch (IOException e) {
            LOG.warn("cannot read journal position {}", position, e);
            callback.onCorrupt(index, "cannot read position " + position + ": " + e.getMessage());
        }
    }

    private static void deliverBuffered(long stream, int index, ByteBuffer record, ReadCallback callback) {
        if (RecordFraming.stream(record, 0) == stream && RecordFraming.type(record, 0) <= Journal.MAX_TYPE) {
            callback.onRecord(index, RecordFraming.type(record, 0), RecordFraming.payload(record, 0));
        } else {
            callback.onCorrupt(index, "the position belongs to another stream");
        }
    }

    /** Returns how many bytes to read so that one disk read also covers the following positions. */
    private static int readAheadBytes(long[] positions, int index) {
        long from = positions[index];
        int last = index;
        while (last + 1 < positions.length
                && positions[last + 1] > positions[last]
                && positions[last + 1] - from < FileWindow.BYTES) {
            last++;
        }
        long bytesPerRecord = last == index ? 0 : (positions[last] - from) / (last - index);
        return (int) Math.min(FileWindow.BYTES, positions[last] - from + bytesPerRecord);
    }

    long readNanos() {
        return readNanos.sum();
    }

    long recordsRead() {
        return recordsRead.sum();
    }
}
