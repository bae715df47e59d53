package io.leveret.node.journal;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Buffers records that have been appended but not yet written. Also assigns each its position in the log.
 *
 * <p>All event loops share this buffer. Positions must be totally ordered across streams, so each record is copied
 * under a lock, which takes about 100 of the 500 ns needed to write 1 KB. A buffer per event loop would need a second
 * pass to assign positions. The writer thread computes the CRC later. The buffer never rejects a record: above its size
 * limit the journal reports congestion, and the queues block their publishers.
 */
final class AppendBuffer {
    static final int FILE_HEADER_BYTES = 64;
    private static final int CHUNK_BYTES = 256 << 10;

    private final int fileBytes;
    private final int chunkBytes;
    private final int maxPooledChunks;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Chunk> pool = new ArrayDeque<>();
    /** Number of pooled chunks allocated so far. */
    private int pooledCount;

    private final ArrayDeque<Chunk> fullChunks = new ArrayDeque<>();
    /** Chunks taken by the writer thread that cannot be read from a file yet. */
    private final ArrayDeque<Chunk> takenChunks = new ArrayDeque<>();

    private @Nullable Chunk current;
    private long end;
    private long previousEnd;
    private long recordCount;
    private volatile long pendingBytes;
    private volatile long writtenPosition;

    AppendBuffer(JournalSettings settings) {
        fileBytes = settings.logFileBytes();
        chunkBytes = Math.min(CHUNK_BYTES, fileBytes / 4);
        // The pool never shrinks, so size it for only the batch being written and the next one.
        long poolBytes = Math.min(settings.maxBufferBytes(), 2L * settings.maxGroupBytes());
        maxPooledChunks = Math.max(4, (int) (poolBytes / chunkBytes));
    }

    /** Sets the append position to the start of log file {@code sequence}. Called before the first append. */
    void start(long sequence, long previousFileEnd) {
        end = Positions.inLog(sequence, FILE_HEADER_BYTES);
        previousEnd = previousFileEnd;
        writtenPosition = end;
    }

    long append(long stream, int type, int metaBytes, ByteBuffer head, byte[] second, byte[] third) {
        int headBytes = head.remaining();
        long payloadBytes = (long) headBytes + second.length + third.length;
        if (payloadBytes > Journal.MAX_PAYLOAD_BYTES || metaBytes > Math.min(payloadBytes, Journal.MAX_META_BYTES)) {
            throw new IllegalArgumentException(
                    "payload of " + payloadBytes + " bytes, " + metaBytes + " for the index");
        }
        int length = RecordFraming.HEADER_BYTES + (int) payloadBytes;
        int size = RecordFraming.aligned(length);
        lock.lock();
        try {
            Chunk chunk = current;
            if (chunk == null || !chunk.fits(size)) {
                chunk = nextChunk(size);
            }
            int offset = chunk.usedBytes;
            ByteBuffer target = chunk.bytes;
            RecordFraming.putHeader(target, offset, length, stream, type, metaBytes);
            int next = offset + RecordFraming.HEADER_BYTES;
            target.put(next, head, head.position(), headBytes);
            next += headBytes;
            target.put(next, second);
            target.put(next + second.length, third);
            chunk.usedBytes = offset + size;
            end = chunk.end();
            recordCount++;
            // The non-atomic update of this volatile field is safe, because the lock is held.
            pendingBytes = pendingBytes + size;
            return chunk.position + offset;
        } finally {
            lock.unlock();
        }
    }

    private Chunk nextChunk(int size) {
        if (current != null) {
            fullChunks.add(current);
        }
        int requiredBytes = RecordFraming.MARK_BYTES + size;
        int offset = Positions.offset(end);
        long previousFileEnd = previousEnd;
        // A record larger than a log file gets an oversized file to itself.
        if (offset + requiredBytes > fileBytes && offset > FILE_HEADER_BYTES) {
            previousFileEnd = end;
            end = Positions.inLog(Positions.fileNumber(end) + 1, FILE_HEADER_BYTES);
            offset = FILE_HEADER_BYTES;
        }
        Chunk chunk = requiredBytes > chunkBytes ? Chunk.unpooled(requiredBytes) : pooledChunk();
        chunk.reset(end, Math.max(requiredBytes, fileBytes - offset));
        chunk.previousEnd = previousFileEnd;
        current = chunk;
        end = chunk.end();
        return chunk;
    }

    /** Returns a pooled chunk, or a heap chunk if the pool is exhausted, to leave direct memory for the sockets. */
    private Chunk pooledChunk() {
        Chunk chunk = pool.poll();
        if (chunk != null) {
            return chunk;
        }
        if (pooledCount == maxPooledChunks) {
            return Chunk.unpooled(chunkBytes);
        }
        pooledCount++;
        return Chunk.pooled(chunkBytes);
    }

    /** Appends a lone marker of the fsynced position, by which recovery distinguishes corruption from a torn write. */
    void appendMark() {
        lock.lock();
        try {
            nextChunk(0);
        } finally {
            lock.unlock();
        }
    }

    /** Takes the next chunks to write, including a partly filled one. Returns at least one chunk if any is pending. */
    List<Chunk> takeGroup(int maxBytes) {
        lock.lock();
        try {
            if (current != null) {
                fullChunks.add(current);
                current = null;
            }
            List<Chunk> group = new ArrayList<>();
            int size = 0;
            while (!fullChunks.isEmpty() && (size == 0 || size + fullChunks.element().usedBytes <= maxBytes)) {
                Chunk chunk = fullChunks.remove();
                size += chunk.usedBytes;
                group.add(chunk);
                takenChunks.add(chunk);
            }
            return group;
        } finally {
            lock.unlock();
        }
    }

    /** Called once the chunks from {@link #takeGroup} have been written to disk. Returns them to the pool. */
    void onGroupWritten() {
        lock.lock();
        try {
            long writtenBytes = 0;
            while (!takenChunks.isEmpty()) {
                Chunk chunk = takenChunks.remove();
                writtenPosition = chunk.end();
                writtenBytes += chunk.usedBytes - RecordFraming.MARK_BYTES;
                if (chunk.bytes.isDirect()) {
                    pool.push(chunk);
                }
            }
            pendingBytes = pendingBytes - writtenBytes;
        } finally {
            lock.unlock();
        }
    }

    /** Returns a copy of a buffered record, including its header, or null if it has already been written. */
    @Nullable
    ByteBuffer copyIfBuffered(long position) {
        if (position < writtenPosition) {
            return null;
        }
        lock.lock();
        try {
            Chunk chunk = find(position);
            if (chunk == null) {
                return null;
            }
            int offset = (int) (position - chunk.position);
            int remaining = chunk.usedBytes - offset;
            if (remaining < RecordFraming.HEADER_BYTES || !RecordFraming.isPlausible(chunk.bytes, offset, remaining)) {
                return null;
            }
            byte[] copy = new byte[RecordFraming.length(chunk.bytes, offset)];
            chunk.bytes.get(offset, copy);
            return ByteBuffer.wrap(copy);
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Chunk find(long position) {
        for (Chunk chunk : takenChunks) {
            if (chunk.covers(position)) {
                return chunk;
            }
        }
        for (Chunk chunk : fullChunks) {
            if (chunk.covers(position)) {
                return chunk;
            }
        }
        return current != null && current.covers(position) ? current : null;
    }

    /** Returns a lower bound for the position of the next record. */
    long end() {
        lock.lock();
        try {
            return end;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the payload and header bytes not yet written, including the batch currently being written. */
    long pendingBytes() {
        return pendingBytes;
    }

    boolean hasFullChunk() {
        return pendingBytes >= chunkBytes;
    }

    long recordCount() {
        lock.lock();
        try {
            return recordCount;
        } finally {
            lock.unlock();
        }
    }
}
