package io.leveret.node.journal;

import java.nio.ByteBuffer;

/**
 * An in-memory buffer for a contiguous range of one log file: a marker with the fsynced position, then records. Appends
 * fill it under the {@link AppendBuffer} lock. The writer thread checksums and writes it, and it is reused.
 */
final class Chunk {
    final ByteBuffer bytes;
    /** The log position of the chunk's first byte, where its marker record starts. */
    long position;
    /** The end of the previous file if this is the first chunk of a file, else {@link Journal#NO_POSITION}. */
    long previousEnd;

    boolean isSealed;
    int usedBytes;

    int maxUsedBytes;

    private Chunk(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** Allocates a reusable chunk in direct memory. */
    static Chunk pooled(int capacity) {
        return new Chunk(ByteBuffer.allocateDirect(capacity));
    }

    /** Allocates a single-use chunk on the heap. */
    static Chunk unpooled(int capacity) {
        return new Chunk(ByteBuffer.allocate(capacity));
    }

    void reset(long startPosition, int maxBytes) {
        position = startPosition;
        maxUsedBytes = Math.min(bytes.capacity(), maxBytes);
        previousEnd = Journal.NO_POSITION;
        isSealed = false;
        RecordFraming.putHeader(bytes, 0, RecordFraming.MARK_LENGTH, 0, RecordFraming.MARK, 0);
        usedBytes = RecordFraming.MARK_BYTES;
    }

    boolean fits(int size) {
        return usedBytes + size <= maxUsedBytes;
    }

    long end() {
        return position + usedBytes;
    }

    boolean covers(long target) {
        return target >= position && target < position + usedBytes;
    }
}
