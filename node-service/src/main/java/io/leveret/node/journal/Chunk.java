package io.leveret.node.journal;

import java.nio.ByteBuffer;

/**
 * A contiguous piece of one log file in memory: a mark, then records. Appends fill it under the lock of the append
 * buffer. The writing thread seals and writes it. Then it is reused.
 */
final class Chunk {
    final ByteBuffer bytes;
    /** The position of the mark. */
    long position;
    /** The end of the previous file if this is the first chunk of a file, else {@link Journal#NO_POSITION}. */
    long previousEnd;

    boolean isSealed;
    /** The number of bytes used, and the maximum before the file is full. */
    int usedBytes;

    int maxUsedBytes;

    private Chunk(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** A chunk that is reused. */
    static Chunk pooled(int capacity) {
        return new Chunk(ByteBuffer.allocateDirect(capacity));
    }

    /** A chunk that is used once. It is on the heap, like the messages. */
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
