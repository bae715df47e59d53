package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Appends records to a segment, an index or the manifest, in writes of one megabyte. A failed write loses nothing in
 * memory, and the next flush tries it again. Used by the background thread.
 */
final class FileAppender {
    private static final int FLUSH_BYTES = 1 << 20;
    /**
     * So much is written between two fsyncs at most. One fsync of a long checkpoint would hold up those of the log, and
     * could exceed the deadline after which a disk counts as hanging.
     */
    private static final int FORCE_BYTES = 16 << 20;

    private final LogFile file;
    /** The position of offset 0. The CRC seeds of the records are computed from it. */
    private final long base;

    private ByteBuffer waiting = ByteBuffer.allocate(16 << 10);
    private long written;
    private long unforced;

    FileAppender(LogFile file, long base, long offset) {
        this.file = file;
        this.base = base;
        this.written = offset;
    }

    LogFile file() {
        return file;
    }

    /** The offset of the next record. */
    long end() {
        return written + waiting.position();
    }

    /** Adds a record with the remaining bytes of the payload, and returns its position. */
    long add(long stream, int type, int metaBytes, ByteBuffer payload) {
        int length = RecordFraming.HEADER_BYTES + payload.remaining();
        int size = RecordFraming.aligned(length);
        makeRoom(size);
        int at = waiting.position();
        long position = base + end();
        RecordFraming.putHeader(waiting, at, length, stream, type, metaBytes);
        waiting.position(at + RecordFraming.HEADER_BYTES).put(payload);
        RecordFraming.seal(waiting, at, position);
        waiting.clear().position(at + size);
        return position;
    }

    /** Leaves a hole up to an offset. */
    void skipTo(long offset) throws IOException {
        flush();
        written = offset;
    }

    /** Forgets everything from an offset on. */
    void returnTo(long offset) {
        waiting.position((int) Math.max(0, offset - written));
        written = Math.min(written, offset);
    }

    private void makeRoom(int size) {
        if (waiting.remaining() < size) {
            int needed = waiting.position() + size;
            ByteBuffer larger = ByteBuffer.allocate(Math.max(needed, 2 * waiting.capacity()));
            waiting = larger.put(waiting.flip());
        }
    }

    /** Writes what waits if it is a megabyte or more. */
    void flushIfDue() throws IOException, FsyncFailedException {
        if (waiting.position() >= FLUSH_BYTES) {
            flush();
        }
        if (unforced >= FORCE_BYTES) {
            force();
        }
    }

    void flush() throws IOException {
        int bytes = waiting.position();
        if (bytes > 0) {
            file.write(waiting.duplicate().flip(), written);
            written += bytes;
            unforced += bytes;
            waiting.clear();
            if (waiting.capacity() > 2 * FLUSH_BYTES) {
                waiting = ByteBuffer.allocate(FLUSH_BYTES);
            }
        }
    }

    void force() throws IOException, FsyncFailedException {
        flush();
        try {
            file.force();
        } catch (IOException e) {
            throw new FsyncFailedException(file.name(), e);
        }
        unforced = 0;
    }
}
