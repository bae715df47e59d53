package io.leveret.node.journal;

import io.leveret.node.runtime.HeapBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A window over a file: it buffers a part of the file and moves along as records are read. Not thread-safe.
 *
 * <p>A file is named with its base, the position of offset 0: the CRC of a record depends on base and offset.
 */
final class FileWindow {
    static final int BYTES = 256 << 10;
    private static final int SINGLE_READ_BYTES = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(FileWindow.class);

    private long unremarkableBytes = 2 * HeapBudget.LARGEST_BODY.bytes();
    private final ByteBuffer usual = ByteBuffer.allocateDirect(BYTES);
    /** On the heap while it has a record that is larger than {@link #usual}. */
    private ByteBuffer buffer = usual;

    private @Nullable LogFile file;
    private long start;
    private int filled;
    private int at;

    private boolean hasHeaderChecks = true;

    /** A window for files of version 1. Only the checksum of a whole record tells there whether it is intact. */
    static FileWindow withoutHeaderChecks() {
        FileWindow window = new FileWindow();
        window.hasHeaderChecks = false;
        return window;
    }

    /** Reads a record, and reads ahead by the size of the window. For sequential reads. */
    @Nullable
    ByteBuffer record(LogFile from, long position) throws IOException {
        return record(from, position, BYTES);
    }

    /**
     * The payload of the intact record at a position, valid until the next call; null when there is none. The methods
     * below return the fields of its header.
     *
     * @param ahead number of bytes to read from here if the record is not in the window
     */
    @Nullable
    ByteBuffer record(LogFile from, long position, int ahead) throws IOException {
        long offset = Positions.offset(position);
        return record(from, position - offset, offset, ahead);
    }

    /** {@link #record(LogFile, long, int)} at any offset, also behind those that a position can say. */
    @Nullable
    ByteBuffer record(LogFile from, long base, long offset, int ahead) throws IOException {
        boolean wasInMemory = covers(from, offset);
        ByteBuffer payload = tryRecord(from, base, offset, Math.max(ahead, SINGLE_READ_BYTES));
        if (payload == null && wasInMemory) {
            // The window may be out of date, because the file may have grown or been reused.
            file = null;
            payload = tryRecord(from, base, offset, Math.max(ahead, SINGLE_READ_BYTES));
        }
        return payload;
    }

    private @Nullable ByteBuffer tryRecord(LogFile from, long base, long offset, int ahead) throws IOException {
        if (!load(from, offset, RecordFraming.HEADER_BYTES, ahead)) {
            return null;
        }
        if (!isHeaderIntact(base + offset, Journal.PAYLOAD_BYTES_MAX + (long) RecordFraming.HEADER_BYTES)) {
            return null;
        }
        int length = RecordFraming.length(buffer, at);
        // A damaged length could ask for a huge buffer, so the size of the file is checked first.
        if (at + length > filled && offset + length > from.size()) {
            return null;
        }
        if (!load(from, offset, length, Math.max(ahead, length))) {
            return null;
        }
        return isIntact(at, base + offset) ? RecordFraming.payload(buffer, at) : null;
    }

    /** The stream of the record that was read last. */
    long stream() {
        return RecordFraming.stream(buffer, at);
    }

    int type() {
        return RecordFraming.type(buffer, at);
    }

    int metaBytes() {
        return RecordFraming.metaBytes(buffer, at);
    }

    /** The size of the record that was read last, with header and padding. */
    int size() {
        return RecordFraming.aligned(RecordFraming.length(buffer, at));
    }

    /**
     * Whether the header of the record at an offset can be trusted, whatever its payload is. Then the methods above
     * return its fields.
     */
    boolean isHeaderIntact(LogFile from, long base, long offset, long end) throws IOException {
        return load(from, offset, RecordFraming.HEADER_BYTES, BYTES) && isHeaderIntact(base + offset, end - offset);
    }

    private boolean isHeaderIntact(long position, long available) {
        boolean isIntact = RecordFraming.isPlausible(buffer, at, available)
                && (hasHeaderChecks
                        ? RecordFraming.isHeaderIntact(buffer, at, position)
                        : RecordFraming.isUnchecked(buffer, at));
        buffer.clear();
        return isIntact;
    }

    /** The offset of the first intact record between two offsets, or -1. Takes one pass over the bytes. */
    long next(LogFile from, long base, long first, long end) throws IOException {
        long offset = first + 7 & ~7L;
        while (offset + RecordFraming.HEADER_BYTES <= end && load(from, offset, RecordFraming.HEADER_BYTES, BYTES)) {
            if (isHeaderIntact(base + offset, end - offset) && tryRecord(from, base, offset, BYTES) != null) {
                return offset;
            }
            offset += Long.BYTES;
        }
        return -1;
    }

    /** The offset of the first mark between two offsets, or -1. */
    long findMark(LogFile from, long base, long offset, long end) throws IOException {
        return find(from, base, offset, end, RecordFraming.MARK, RecordFraming.MARK_LENGTH);
    }

    /** The offset of the first intact record of this type and length between two offsets, or -1. */
    long find(LogFile from, long base, long offset, long end, int type, int length) throws IOException {
        long next = offset + 7 & ~7L;
        while (next + length <= end && load(from, next, length, BYTES)) {
            long last = Math.min(end, start + filled) - length;
            for (; next <= last; next += 8) {
                int index = (int) (next - start);
                if (buffer.getInt(index) == length
                        && RecordFraming.type(buffer, index) == type
                        && isIntact(index, base + next)) {
                    at = index;
                    return next;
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

    /** The durable position in the mark that was found last. */
    long markedDurable() {
        return buffer.getLong(at + RecordFraming.HEADER_BYTES);
    }

    /** Empties the window. Needed when a file is reused. */
    void reset() {
        file = null;
        buffer = usual;
    }

    /** For a window that may now be idle for long. The memory plan has no room for a large record that stays. */
    void dropLargeRecord() {
        if (buffer.capacity() > BYTES) {
            reset();
        }
    }

    private boolean covers(LogFile from, long offset) {
        return sameFile(from) && offset >= start && offset < start + filled;
    }

    @SuppressWarnings("ReferenceEquality") // checks whether the window holds a part of the same open file
    private boolean sameFile(LogFile from) {
        return file == from;
    }

    /** The JVM exits at an OutOfMemoryError, so the hint must come first. */
    private void warnIfLarge(int bytes) {
        if (bytes > unremarkableBytes) {
            unremarkableBytes = 2L * bytes;
            LOG.warn(
                    "the journal has a message of {} MiB, which may not fit into the heap of {} MiB. If the node exits"
                            + " with an OutOfMemoryError, start it with -Xmx{}m in LEVERET_JAVA_OPTS",
                    bytes >> 20,
                    HeapBudget.heapBytes() >> 20,
                    ((bytes >> 20) + 1) * (HeapBudget.heapBytes() / HeapBudget.LARGEST_BODY.bytes()));
        }
    }

    private boolean load(LogFile from, long offset, int bytes, int ahead) throws IOException {
        buffer.clear();
        if (!sameFile(from) || offset < start || offset + bytes > start + filled) {
            int wanted = Math.max(bytes, Math.min(ahead, BYTES));
            if (wanted > buffer.capacity() || (buffer.capacity() > BYTES && wanted <= BYTES)) {
                warnIfLarge(wanted);
                reset(); // so that two large buffers are never alive together
                buffer = wanted > BYTES ? ByteBuffer.allocate(wanted) : usual.clear();
            }
            file = null;
            filled = from.read(buffer.limit(wanted), offset);
            buffer.clear();
            start = offset;
            file = from;
        }
        at = (int) (offset - start);
        return offset + bytes <= start + filled;
    }
}
