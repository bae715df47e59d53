package io.leveret.node.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads a checkpoint's state from the manifest, one record at a time. */
final class ManifestCheckpointReader implements CheckpointReader {
    private final FileWindow window;
    private final LogFile file;
    /** The journal position that corresponds to file offset 0. */
    private final long base;

    private final long stream;
    private final Checkpoint checkpoint;
    private long offset;
    private long remaining;

    ManifestCheckpointReader(FileWindow window, LogFile file, long base, long stream, Checkpoint checkpoint) {
        this.window = window;
        this.file = file;
        this.base = base;
        this.stream = stream;
        this.checkpoint = checkpoint;
        rewind();
    }

    private void rewind() {
        offset = checkpoint.stateOffset();
        remaining = checkpoint.stateBytes();
    }

    /** Reads the whole checkpoint to verify it, then rewinds. */
    boolean verify() throws IOException {
        boolean isReadable = true;
        while (isReadable && remaining > 0) {
            isReadable = read() != null;
        }
        boolean isComplete = isReadable && remaining == 0;
        rewind();
        return isComplete;
    }

    private @Nullable ByteBuffer read() throws IOException {
        boolean isInRange = offset < checkpoint.stateOffset() + checkpoint.fileBytes();
        ByteBuffer chunk = isInRange ? window.readRecord(file, base, offset, FileWindow.BYTES) : null;
        if (chunk == null || window.type() != RecordFraming.STATE || window.stream() != stream) {
            return null;
        }
        offset += window.size();
        remaining -= chunk.remaining();
        return chunk;
    }

    @Override
    public long remaining() {
        return remaining;
    }

    /** @throws UncheckedIOException if a record has become unreadable since {@link #verify} */
    @Override
    public ByteBuffer next() {
        try {
            ByteBuffer chunk = read();
            if (chunk == null) {
                throw new IOException("journal file " + file.name() + " became unreadable at offset " + offset
                        + " during recovery. Check the disk");
            }
            return chunk;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
