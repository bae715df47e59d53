package io.leveret.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes checkpoints to the manifest, the state in records of at most {@link #CHUNK_BYTES}. So neither this nor a
 * recovery needs memory for a whole checkpoint, and nothing limits its length. Owned by the background thread.
 */
final class CheckpointAppender {
    /** Two records of this payload fit into a {@link FileWindow}. */
    static final int CHUNK_BYTES = FileWindow.BYTES / 2 - RecordFraming.aligned(RecordFraming.HEADER_BYTES);

    /** Carries a failure of the disk through the writer of the state. */
    private static final class UncheckedDiskException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UncheckedDiskException(Exception cause) {
            super(cause);
        }
    }

    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);

    /** Adds a checkpoint and returns where it is. After an exception no part of it was added. */
    Checkpoint write(FileAppender target, long stream, long coveredEnd, long minStamp, CheckpointWriter state)
            throws IOException, FsyncFailedException {
        long start = target.end();
        boolean isComplete = false;
        try {
            long bytes = writeState(target, stream, state);
            Checkpoint entry = new Checkpoint(coveredEnd, minStamp, start, target.end() - start, bytes);
            entry.write(target, stream);
            isComplete = true;
            return entry;
        } finally {
            if (!isComplete) {
                target.rewindTo(start);
            }
        }
    }

    private long writeState(FileAppender target, long stream, CheckpointWriter state)
            throws IOException, FsyncFailedException {
        long[] bytes = new long[1];
        chunk.clear();
        try {
            state.write(source -> {
                bytes[0] += source.remaining();
                bufferState(source, target, stream);
            });
        } catch (UncheckedDiskException e) {
            if (e.getCause() instanceof FsyncFailedException fsyncFailure) {
                throw fsyncFailure;
            }
            throw (IOException) e.getCause();
        }
        appendChunk(target, stream);
        return bytes[0];
    }

    private void bufferState(ByteBuffer source, FileAppender target, long stream) {
        int end = source.limit();
        while (source.position() < end) {
            if (!chunk.hasRemaining()) {
                try {
                    appendChunk(target, stream);
                } catch (IOException | FsyncFailedException e) {
                    throw new UncheckedDiskException(e);
                }
            }
            source.limit(Math.min(end, source.position() + chunk.remaining()));
            chunk.put(source);
            source.limit(end);
        }
    }

    private void appendChunk(FileAppender target, long stream) throws IOException, FsyncFailedException {
        if (chunk.position() > 0) {
            target.add(stream, RecordFraming.STATE, 0, chunk.flip());
            chunk.clear();
            target.flushIfDue();
        }
    }
}
