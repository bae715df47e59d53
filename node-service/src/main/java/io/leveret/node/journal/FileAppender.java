package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends records to a segment, an index or the manifest, in writes of one megabyte. After a failed write the data
 * stays buffered, and the next flush retries it. Used by the background thread.
 */
final class FileAppender {
    private static final int FLUSH_BYTES = 1 << 20;
    /** Has room for the record that makes a flush due. Twice the size would take a whole region of the heap. */
    private static final int MAX_DOUBLED_BYTES = FLUSH_BYTES + FLUSH_BYTES / 2;
    /**
     * Maximum bytes written between fsyncs. A single fsync of a large checkpoint would delay the log's fsyncs, and
     * could exceed the disk stall deadline.
     */
    private static final int FORCE_BYTES = 16 << 20;

    private final LogFile file;
    /** The journal position that corresponds to file offset 0. Each record's CRC is seeded with its position. */
    private final long base;

    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long writtenOffset;
    private long unforcedBytes;

    FileAppender(LogFile file, long base, long offset) {
        this.file = file;
        this.base = base;
        this.writtenOffset = offset;
    }

    LogFile file() {
        return file;
    }

    /** The offset of the next record. */
    long end() {
        return writtenOffset + buffer.position();
    }

    /** Adds a record with the remaining bytes of the payload, and returns its position. */
    long add(long stream, int type, int metaBytes, ByteBuffer payload) {
        int length = RecordFraming.HEADER_BYTES + payload.remaining();
        int size = RecordFraming.aligned(length);
        ensureCapacity(size);
        int recordStart = buffer.position();
        long position = base + end();
        RecordFraming.putHeader(buffer, recordStart, length, stream, type, metaBytes);
        buffer.position(recordStart + RecordFraming.HEADER_BYTES).put(payload);
        RecordFraming.seal(buffer, recordStart, position);
        buffer.clear().position(recordStart + size);
        return position;
    }

    /** Skips to the given offset, leaving a hole in the file. */
    void skipTo(long offset) throws IOException {
        flush();
        writtenOffset = offset;
    }

    /** Discards everything from the given offset onwards. */
    void rewindTo(long offset) {
        buffer.position((int) Math.max(0, offset - writtenOffset));
        writtenOffset = Math.min(writtenOffset, offset);
    }

    private void ensureCapacity(int size) {
        if (buffer.remaining() < size) {
            int requiredBytes = buffer.position() + size;
            int doubledBytes = Math.min(2 * buffer.capacity(), MAX_DOUBLED_BYTES);
            ByteBuffer larger = ByteBuffer.allocate(Math.max(requiredBytes, doubledBytes));
            buffer = larger.put(buffer.flip());
        }
    }

    /** Flushes if at least a megabyte is buffered, and fsyncs if too much is unsynced. */
    void flushIfDue() throws IOException, FsyncFailedException {
        if (buffer.position() >= FLUSH_BYTES) {
            flush();
        }
        if (unforcedBytes >= FORCE_BYTES) {
            force();
        }
    }

    void flush() throws IOException {
        int bytes = buffer.position();
        if (bytes > 0) {
            file.write(buffer.duplicate().flip(), writtenOffset);
            writtenOffset += bytes;
            unforcedBytes += bytes;
            buffer.clear();
            if (buffer.capacity() > 2 * FLUSH_BYTES) {
                buffer = ByteBuffer.allocate(FLUSH_BYTES);
            }
        }
    }

    /** Also frees the buffer, because a segment keeps its appenders for as long as it has live records. */
    void force() throws IOException, FsyncFailedException {
        flush();
        file.forceOrFail();
        unforcedBytes = 0;
        buffer = ByteBuffer.allocate(0);
    }
}
