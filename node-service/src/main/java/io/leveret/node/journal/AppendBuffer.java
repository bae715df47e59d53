package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Records that were appended and are not written yet. The buffer decides the layout of the log, so it also assigns the
 * positions.
 *
 * <p>All event loops share this buffer. Positions must be in one order for all streams, so a lock protects the copy of
 * each record, which takes some 100 ns. The writing thread computes the CRC later. The buffer never refuses a record:
 * above {@code bufferBytesMax} the journal reports congestion, and the owners of the streams stop their publishers.
 */
final class AppendBuffer {
    static final int FILE_HEADER_BYTES = 64;
    private static final int CHUNK_BYTES = 256 << 10;

    private final int fileBytes;
    private final int chunkBytes;
    private final int pooledMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Chunk> pool = new ArrayDeque<>();
    /** The number of chunks that are or were in the pool. */
    private int pooled;

    private final ArrayDeque<Chunk> full = new ArrayDeque<>();
    /** Chunks that the writing thread has taken and that cannot be read from a file yet. */
    private final ArrayDeque<Chunk> taken = new ArrayDeque<>();

    private @Nullable Chunk current;
    private long end;
    private long previousEnd;
    private long records;
    private volatile long waitingBytes;
    private volatile long writtenPosition;

    AppendBuffer(JournalSettings settings) {
        fileBytes = settings.logFileBytes();
        chunkBytes = Math.min(CHUNK_BYTES, fileBytes / 4);
        // The pool never shrinks, so it holds only the group that is being written and the next one.
        long poolBytes = Math.min(settings.bufferBytesMax(), 2L * settings.groupBytesMax());
        pooledMax = Math.max(4, (int) (poolBytes / chunkBytes));
    }

    /** Begins a new file. Called before the first append. */
    void start(long sequence, long endOfPrevious) {
        end = Positions.inLog(sequence, FILE_HEADER_BYTES);
        previousEnd = endOfPrevious;
        writtenPosition = end;
    }

    long append(long stream, int type, int metaBytes, ByteBuffer head, byte[] second, byte[] third) {
        int headBytes = head.remaining();
        long payload = (long) headBytes + second.length + third.length;
        if (payload > Journal.PAYLOAD_BYTES_MAX || metaBytes > Math.min(payload, Journal.META_BYTES_MAX)) {
            throw new IllegalArgumentException("payload of " + payload + " bytes, " + metaBytes + " for the index");
        }
        int length = RecordFraming.HEADER_BYTES + (int) payload;
        int size = RecordFraming.aligned(length);
        lock.lock();
        try {
            Chunk chunk = current;
            if (chunk == null || !chunk.fits(size)) {
                chunk = nextChunk(size);
            }
            int at = chunk.used;
            ByteBuffer target = chunk.bytes;
            RecordFraming.putHeader(target, at, length, stream, type, metaBytes);
            int next = at + RecordFraming.HEADER_BYTES;
            target.put(next, head, head.position(), headBytes);
            next += headBytes;
            target.put(next, second);
            target.put(next + second.length, third);
            chunk.used = at + size;
            end = chunk.end();
            records++;
            // The field changes only while the lock is held.
            waitingBytes = waitingBytes + size;
            return chunk.position + at;
        } finally {
            lock.unlock();
        }
    }

    private Chunk nextChunk(int size) {
        if (current != null) {
            full.add(current);
        }
        int needed = RecordFraming.MARK_BYTES + size;
        int offset = Positions.offset(end);
        long endBefore = previousEnd;
        // A record that is larger than a log file gets a longer file of its own.
        if (offset + needed > fileBytes && offset > FILE_HEADER_BYTES) {
            endBefore = end;
            end = Positions.inLog(Positions.file(end) + 1, FILE_HEADER_BYTES);
            offset = FILE_HEADER_BYTES;
        }
        Chunk chunk = needed > chunkBytes ? Chunk.single(needed) : pooledChunk();
        chunk.begin(end, Math.max(needed, fileBytes - offset));
        chunk.previousEnd = endBefore;
        current = chunk;
        end = chunk.end();
        return chunk;
    }

    /** A journal that falls behind uses the heap. Sockets need the memory outside of it, too. */
    private Chunk pooledChunk() {
        Chunk chunk = pool.poll();
        if (chunk != null) {
            return chunk;
        }
        if (pooled == pooledMax) {
            return Chunk.single(chunkBytes);
        }
        pooled++;
        return Chunk.pooled(chunkBytes);
    }

    /** Adds a mark without records. Recovery uses the mark to tell durable records from a torn tail. */
    void mark() {
        lock.lock();
        try {
            nextChunk(0);
        } finally {
            lock.unlock();
        }
    }

    /** Takes the next chunks to write, including one that is not full. Takes at least one chunk if there is any. */
    List<Chunk> take(int bytesMax) {
        lock.lock();
        try {
            if (current != null) {
                full.add(current);
                current = null;
            }
            List<Chunk> group = new ArrayList<>();
            int size = 0;
            while (!full.isEmpty() && (size == 0 || size + full.element().used <= bytesMax)) {
                Chunk chunk = full.remove();
                size += chunk.used;
                group.add(chunk);
                taken.add(chunk);
            }
            return group;
        } finally {
            lock.unlock();
        }
    }

    /** The files contain all chunks that were taken. */
    void written() {
        lock.lock();
        try {
            long released = 0;
            while (!taken.isEmpty()) {
                Chunk chunk = taken.remove();
                writtenPosition = chunk.end();
                released += chunk.used - RecordFraming.MARK_BYTES;
                if (chunk.bytes.isDirect()) {
                    pool.push(chunk);
                }
            }
            waitingBytes = waitingBytes - released;
        } finally {
            lock.unlock();
        }
    }

    /** A copy of a record, with its header; null when the record is already in a file. */
    @Nullable
    ByteBuffer unwritten(long position) {
        if (position < writtenPosition) {
            return null;
        }
        lock.lock();
        try {
            Chunk chunk = find(position);
            if (chunk == null) {
                return null;
            }
            int at = (int) (position - chunk.position);
            int left = chunk.used - at;
            if (left < RecordFraming.HEADER_BYTES || !RecordFraming.isPlausible(chunk.bytes, at, left)) {
                return null;
            }
            byte[] copy = new byte[RecordFraming.length(chunk.bytes, at)];
            chunk.bytes.get(at, copy);
            return ByteBuffer.wrap(copy);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Chunk find(long position) {
        for (Chunk chunk : taken) {
            if (chunk.covers(position)) {
                return chunk;
            }
        }
        for (Chunk chunk : full) {
            if (chunk.covers(position)) {
                return chunk;
            }
        }
        return current != null && current.covers(position) ? current : null;
    }

    /** The position of the next record, or a position before it. */
    long end() {
        lock.lock();
        try {
            return end;
        } finally {
            lock.unlock();
        }
    }

    /** Payload and header bytes that wait to be written, including those of the group that is being written. */
    long waitingBytes() {
        return waitingBytes;
    }

    /** Whether at least one full chunk waits. */
    boolean isPieceFull() {
        return waitingBytes >= chunkBytes;
    }

    long records() {
        lock.lock();
        try {
            return records;
        } finally {
            lock.unlock();
        }
    }
}
