package io.leveret.node.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The state of a checkpoint in the manifest. It is read through a window, one record at a time. */
final class ManifestCheckpointReader implements CheckpointReader {
    private final FileWindow window;
    private final LogFile file;
    /** The position of offset 0. */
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
        offset = checkpoint.start();
        remaining = checkpoint.stateBytes();
    }

    /** Reads everything once, to see whether it can be read. */
    boolean isIntact() throws IOException {
        boolean isReadable = true;
        while (isReadable && remaining > 0) {
            isReadable = read() != null;
        }
        boolean isWhole = isReadable && remaining == 0;
        rewind();
        return isWhole;
    }

    private @Nullable ByteBuffer read() throws IOException {
        boolean isInside = offset < checkpoint.start() + checkpoint.fileBytes();
        ByteBuffer piece = isInside ? window.record(file, base, offset, FileWindow.BYTES) : null;
        if (piece == null || window.type() != RecordFraming.STATE || window.stream() != stream) {
            return null;
        }
        offset += window.size();
        remaining -= piece.remaining();
        return piece;
    }

    @Override
    public long remaining() {
        return remaining;
    }

    /** @throws UncheckedIOException when the piece cannot be read, although {@link #isIntact} has read it */
    @Override
    public ByteBuffer next() {
        try {
            ByteBuffer piece = read();
            if (piece == null) {
                throw new IOException("journal file " + file.name() + " became unreadable at offset " + offset
                        + " during recovery. Check the disk");
            }
            return piece;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
