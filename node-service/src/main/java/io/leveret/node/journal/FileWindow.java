package io.leveret.node.journal;

import io.leveret.node.runtime.HeapBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sliding read buffer over a journal file, which parses and validates records. Not thread-safe.
 *
 * <p>Callers pass a file together with its base (the journal position of file offset 0), because each record's CRC is
 * seeded with its position.
 */
final class FileWindow {
    static final int BYTES = 256 << 10;
    private static final int SINGLE_READ_BYTES = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(FileWindow.class);

    private long warnThresholdBytes = 2 * HeapBudget.LARGEST_BODY.bytes();
    private final ByteBuffer defaultBuffer = ByteBuffer.allocateDirect(BYTES);
    /** The active buffer: a heap buffer while it holds a record that is larger than {@link #defaultBuffer}. */
    private ByteBuffer buffer = defaultBuffer;

    private @Nullable LogFile file;
    private long bufferOffset;
    private int filledBytes;
    private int recordStart;

    private boolean hasHeaderChecks = true;

    /** Creates a reader for journal format version 1, whose records have no separate header checksum. */
    static FileWindow withoutHeaderChecks() {
        FileWindow window = new FileWindow();
        window.hasHeaderChecks = false;
        return window;
    }

    /** Reads a record, and reads ahead to fill the whole buffer. Intended for sequential reads. */
    @Nullable
    ByteBuffer readRecord(LogFile source, long position) throws IOException {
        return readRecord(source, position, BYTES);
    }

    /**
     * Returns the payload of the record at a position, valid until the next call, or null if it is not intact. Reads
     * ahead unless the record is already buffered. The accessors below return the record's header fields.
     */
    @Nullable
    ByteBuffer readRecord(LogFile source, long position, int readAhead) throws IOException {
        long offset = Positions.offset(position);
        return readRecord(source, position - offset, offset, readAhead);
    }

    /** Like {@link #readRecord(LogFile, long, int)}, but also for offsets too large to be encoded in a position. */
    @Nullable
    ByteBuffer readRecord(LogFile source, long base, long offset, int readAhead) throws IOException {
        boolean wasBuffered = covers(source, offset);
        ByteBuffer payload = tryReadRecord(source, base, offset, Math.max(readAhead, SINGLE_READ_BYTES));
        if (payload == null && wasBuffered) {
            // The buffered data may be stale, because the file may have grown or been reused.
            file = null;
            payload = tryReadRecord(source, base, offset, Math.max(readAhead, SINGLE_READ_BYTES));
        }
        return payload;
    }

    private @Nullable ByteBuffer tryReadRecord(LogFile source, long base, long offset, int readAhead)
            throws IOException {
        if (!load(source, offset, RecordFraming.HEADER_BYTES, readAhead)) {
            return null;
        }
        if (!verifyHeader(base + offset, Journal.MAX_PAYLOAD_BYTES + (long) RecordFraming.HEADER_BYTES)) {
            return null;
        }
        int length = RecordFraming.length(buffer, recordStart);
        // Check the file size first, because a corrupt length could cause a huge allocation.
        if (recordStart + length > filledBytes && offset + length > source.size()) {
            return null;
        }
        if (!load(source, offset, length, Math.max(readAhead, length))) {
            return null;
        }
        return isIntact(recordStart, base + offset) ? RecordFraming.payload(buffer, recordStart) : null;
    }

    /** The stream of the record that was read last. */
    long stream() {
        return RecordFraming.stream(buffer, recordStart);
    }

    int type() {
        return RecordFraming.type(buffer, recordStart);
    }

    int metaBytes() {
        return RecordFraming.metaBytes(buffer, recordStart);
    }

    /** The size of the record that was read last, with header and padding. */
    int size() {
        return RecordFraming.aligned(RecordFraming.length(buffer, recordStart));
    }

    /** Whether the record header at an offset is intact. If so, the accessors above return its fields. */
    boolean verifyHeader(LogFile source, long base, long offset, long end) throws IOException {
        return load(source, offset, RecordFraming.HEADER_BYTES, BYTES) && verifyHeader(base + offset, end - offset);
    }

    private boolean verifyHeader(long position, long available) {
        boolean isIntact = RecordFraming.isPlausible(buffer, recordStart, available)
                && (hasHeaderChecks
                        ? RecordFraming.isHeaderIntact(buffer, recordStart, position)
                        : RecordFraming.lacksHeaderChecksum(buffer, recordStart));
        buffer.clear();
        return isIntact;
    }

    /** Returns the offset of the first intact record between two offsets, or -1. Scans the bytes once. */
    long findNextRecord(LogFile source, long base, long startOffset, long end) throws IOException {
        long offset = startOffset + 7 & ~7L;
        while (offset + RecordFraming.HEADER_BYTES <= end && load(source, offset, RecordFraming.HEADER_BYTES, BYTES)) {
            if (verifyHeader(base + offset, end - offset) && tryReadRecord(source, base, offset, BYTES) != null) {
                return offset;
            }
            offset += Long.BYTES;
        }
        return -1;
    }

    /** Returns the offset of the first marker record (which stores the fsynced position) in a range, or -1. */
    long findMark(LogFile source, long base, long offset, long end) throws IOException {
        return find(source, base, offset, end, RecordFraming.MARK, RecordFraming.MARK_LENGTH);
    }

    /** The offset of the first intact record of this type and length between two offsets, or -1. */
    long find(LogFile source, long base, long offset, long end, int type, int length) throws IOException {
        long pos = offset + 7 & ~7L;
        while (pos + length <= end && load(source, pos, length, BYTES)) {
            long last = Math.min(end, bufferOffset + filledBytes) - length;
            for (; pos <= last; pos += 8) {
                int index = (int) (pos - bufferOffset);
                if (buffer.getInt(index) == length
                        && RecordFraming.type(buffer, index) == type
                        && isIntact(index, base + pos)) {
                    recordStart = index;
                    return pos;
                }
            }
        }
        return -1;
    }

    private boolean isIntact(int index, long position) {
        boolean isIntact = RecordFraming.isIntact(buffer, index, position);
        buffer.clear();
        return isIntact;
    }

    /** Returns the fsynced log position stored in the marker record that {@link #findMark} last found. */
    long markDurablePosition() {
        return buffer.getLong(recordStart + RecordFraming.HEADER_BYTES);
    }

    /** Discards the buffered data. Must be called when a file is reused. */
    void reset() {
        file = null;
        buffer = defaultBuffer;
    }

    /** Frees a buffer that was enlarged for a big record. Call before going idle, to stay within the heap budget. */
    void releaseLargeBuffer() {
        if (buffer.capacity() > BYTES) {
            reset();
        }
    }

    private boolean covers(LogFile source, long offset) {
        return isSameFile(source) && offset >= bufferOffset && offset < bufferOffset + filledBytes;
    }

    @SuppressWarnings("ReferenceEquality") // identity check for the same open file
    private boolean isSameFile(LogFile source) {
        return file == source;
    }

    /** Logs advice on the heap size before a large allocation, because an OutOfMemoryError exits the JVM. */
    private void warnIfLarge(int bytes) {
        if (bytes > warnThresholdBytes) {
            warnThresholdBytes = 2L * bytes;
            LOG.warn(
                    "the journal has a message of {} MiB, which may not fit into the heap of {} MiB. If the node exits"
                            + " with an OutOfMemoryError, start it with -Xmx{}m in LEVERET_JAVA_OPTS",
                    bytes >> 20,
                    HeapBudget.heapBytes() >> 20,
                    ((bytes >> 20) + 1) * (HeapBudget.heapBytes() / HeapBudget.LARGEST_BODY.bytes()));
        }
    }

    private boolean load(LogFile source, long offset, int bytes, int readAhead) throws IOException {
        buffer.clear();
        if (!isSameFile(source) || offset < bufferOffset || offset + bytes > bufferOffset + filledBytes) {
            int readBytes = Math.max(bytes, Math.min(readAhead, BYTES));
            if (readBytes > buffer.capacity() || (buffer.capacity() > BYTES && readBytes <= BYTES)) {
                warnIfLarge(readBytes);
                reset(); // so that two large buffers are never alive together
                buffer = readBytes > BYTES ? ByteBuffer.allocate(readBytes) : defaultBuffer.clear();
            }
            file = null;
            filledBytes = source.read(buffer.limit(readBytes), offset);
            buffer.clear();
            bufferOffset = offset;
            file = source;
        }
        recordStart = (int) (offset - bufferOffset);
        return offset + bytes <= bufferOffset + filledBytes;
    }
}
