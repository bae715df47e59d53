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
 * Answers reads on the reading thread, in the order in which they were requested. A released file is reused after a
 * fence, which runs after all earlier reads. The number of requests is bounded by the read windows of the owners.
 */
final class JournalReader {
    private static final Logger LOG = LoggerFactory.getLogger(JournalReader.class);

    /** Finds the file of a position. */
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
    private final FileLocator files;
    private final FileWindow window = new FileWindow();
    private final ConcurrentLinkedQueue<Job> jobs = new ConcurrentLinkedQueue<>();
    private final LongAdder records = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    private final NodeClock clock;

    JournalReader(AppendBuffer buffer, FileLocator files, NodeClock clock) {
        this.clock = clock;
        this.buffer = buffer;
        this.files = files;
    }

    void read(long stream, long[] positions, ReadCallback callback) {
        jobs.add(new Job(stream, positions, callback, null));
    }

    /** Runs the task on the reading thread after all reads that were requested so far. */
    void fence(Runnable task) {
        jobs.add(new Job(0, new long[0], null, task));
    }

    /** Answers one read. Returns false when there is none. */
    boolean step() {
        Job job = jobs.poll();
        if (job == null) {
            return false;
        }
        ReadCallback callback = job.callback;
        if (callback != null) {
            long start = clock.nanoTime();
            for (int i = 0; i < job.positions.length; i++) {
                answer(job, i, callback);
            }
            window.dropLargeRecord();
            nanos.add(clock.nanoTime() - start);
            records.add(job.positions.length);
            callback.finished();
        }
        if (job.fence != null) {
            window.reset();
            job.fence.run();
        }
        return true;
    }

    private void answer(Job job, int index, ReadCallback callback) {
        long position = job.positions[index];
        ByteBuffer unwritten = buffer.unwritten(position);
        if (unwritten != null) {
            give(job.stream, index, unwritten, callback);
            return;
        }
        LogFile file = files.find(position);
        if (file == null) {
            callback.damaged(index, "no file holds position " + position);
            return;
        }
        try {
            ByteBuffer payload = window.record(file, position, ahead(job.positions, index));
            if (payload == null) {
                callback.damaged(index, "the record at position " + position + " is corrupt");
            } else if (window.stream() != job.stream || window.type() > Journal.TYPE_MAX) {
                callback.damaged(index, "position " + position + " belongs to another stream");
            } else {
                callback.record(index, window.type(), payload);
            }
        } catch (IOException e) {
            LOG.warn("cannot read journal position {}", position, e);
            callback.damaged(index, "cannot read position " + position + ": " + e.getMessage());
        }
    }

    private static void give(long stream, int index, ByteBuffer record, ReadCallback callback) {
        if (RecordFraming.stream(record, 0) == stream && RecordFraming.type(record, 0) <= Journal.TYPE_MAX) {
            callback.record(index, RecordFraming.type(record, 0), RecordFraming.payload(record, 0));
        } else {
            callback.damaged(index, "the position belongs to another stream");
        }
    }

    /** The number of bytes that one read should cover, so that it includes the following positions. */
    private static int ahead(long[] positions, int index) {
        long from = positions[index];
        int last = index;
        while (last + 1 < positions.length
                && positions[last + 1] > positions[last]
                && positions[last + 1] - from < FileWindow.BYTES) {
            last++;
        }
        long perRecord = last == index ? 0 : (positions[last] - from) / (last - index);
        return (int) Math.min(FileWindow.BYTES, positions[last] - from + perRecord);
    }

    long nanos() {
        return nanos.sum();
    }

    long records() {
        return records.sum();
    }
}
