package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes checkpoints to the manifest, splitting the state into records of at most {@link #CHUNK_BYTES}. Neither writing
 * nor recovery needs a whole checkpoint in memory, so its size is unlimited. Owned by the background thread.
 */
final class CheckpointAppender {
    /** Maximum checkpoint bytes per record, chosen so that two records fit into a {@link FileWindow} read buffer. */
    static final int CHUNK_BYTES = FileWindow.BYTES / 2 - RecordFraming.aligned(RecordFraming.HEADER_BYTES);

    /** Unchecked wrapper that propagates a disk failure through the {@link CheckpointWriter}. */
    private static final class UncheckedDiskException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UncheckedDiskException(Exception cause) {
            super(cause);
        }
    }

    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);

    /** Appends a checkpoint and returns its manifest entry. On failure, the partial checkpoint is rolled back. */
    Checkpoint write(FileAppender out, long stream, long coveredEnd, long minStamp, CheckpointWriter state)
            throws IOException, FsyncFailedException {
        long start = out.end();
        boolean isComplete = false;
        try {
            long bytes = writeState(out, stream, state);
            Checkpoint entry = new Checkpoint(coveredEnd, minStamp, start, out.end() - start, bytes);
            entry.write(out, stream);
            isComplete = true;
            return entry;
        } finally {
            if (!isComplete) {
                out.rewindTo(start);
            }
        }
    }

    private long writeState(FileAppender out, long stream, CheckpointWriter state)
            throws IOException, FsyncFailedException {
        long[] bytes = new long[1];
        chunk.clear();
        try {
            state.write(source -> {
                bytes[0] += source.remaining();
                bufferState(source, out, stream);
            });
        } catch (UncheckedDiskException e) {
            if (e.getCause() instanceof FsyncFailedException fsyncFailure) {
                throw fsyncFailure;
            }
            throw (IOException) e.getCause();
        }
        appendChunk(out, stream);
        return bytes[0];
    }

    private void bufferState(ByteBuffer source, FileAppender out, long stream) {
        int end = source.limit();
        while (source.position() < end) {
            if (!chunk.hasRemaining()) {
                try {
                    appendChunk(out, stream);
                } catch (IOException | FsyncFailedException e) {
                    throw new UncheckedDiskException(e);
                }
            }
            source.limit(Math.min(end, source.position() + chunk.remaining()));
            chunk.put(source);
            source.limit(end);
        }
    }

    private void appendChunk(FileAppender out, long stream) throws IOException, FsyncFailedException {
        if (chunk.position() > 0) {
            out.add(stream, RecordFraming.STATE, 0, chunk.flip());
            chunk.clear();
            out.flushIfDue();
        }
    }
}
