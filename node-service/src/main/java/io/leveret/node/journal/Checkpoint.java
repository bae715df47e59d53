package io.leveret.node.journal;

import java.nio.ByteBuffer;

/**
 * Manifest entry for a checkpoint (a snapshot of a stream's state), stored right after the records with that state.
 *
 * @param coveredEnd the checkpoint covers the stream's records below this position
 * @param minStamp segment records with an older stamp belong to an earlier, dropped stream with the same number
 * @param stateOffset the offset of the first state record
 * @param fileBytes the total size of the state records in the file
 * @param stateBytes the size of the state that they contain
 */
record Checkpoint(long coveredEnd, long minStamp, long stateOffset, long fileBytes, long stateBytes) {
    void write(FileAppender target, long stream) {
        ByteBuffer payload = ByteBuffer.allocate(4 * Long.BYTES);
        payload.putLong(coveredEnd).putLong(minStamp).putLong(fileBytes).putLong(stateBytes);
        target.add(stream, RecordFraming.CHECKPOINT, 0, payload.flip());
    }

    /** Parses the payload of the checkpoint record that starts at {@code offset}. */
    static Checkpoint read(ByteBuffer payload, long offset) {
        long coveredEnd = payload.getLong();
        long minStamp = payload.getLong();
        long fileBytes = payload.getLong();
        return new Checkpoint(coveredEnd, minStamp, offset - fileBytes, fileBytes, payload.getLong());
    }

    /** Returns a copy that points to no state records, for when they are corrupt. Recovery then reports the loss. */
    Checkpoint withoutState(long offset) {
        return new Checkpoint(coveredEnd, minStamp, offset, 0, Math.max(1, stateBytes));
    }
}
