package io.leveret.node.journal;

import java.nio.ByteBuffer;

/**
 * A checkpoint of a stream in the manifest: a record with these numbers, directly behind the records with the state.
 *
 * @param coveredEnd the checkpoint covers the records of the stream below this position
 * @param minStamp copies in segments with an older stamp belong to an earlier, dropped stream of this number
 * @param stateOffset the offset at which the records with the state begin
 * @param fileBytes the length of these records
 * @param stateBytes the length of the state in them
 */
record Checkpoint(long coveredEnd, long minStamp, long stateOffset, long fileBytes, long stateBytes) {
    void write(FileAppender target, long stream) {
        ByteBuffer payload = ByteBuffer.allocate(4 * Long.BYTES);
        payload.putLong(coveredEnd).putLong(minStamp).putLong(fileBytes).putLong(stateBytes);
        target.add(stream, RecordFraming.CHECKPOINT, 0, payload.flip());
    }

    /** Reads the payload of a record. @param offset where the record begins */
    static Checkpoint read(ByteBuffer payload, long offset) {
        long coveredEnd = payload.getLong();
        long minStamp = payload.getLong();
        long fileBytes = payload.getLong();
        return new Checkpoint(coveredEnd, minStamp, offset - fileBytes, fileBytes, payload.getLong());
    }

    /** The same checkpoint without its state, which is damaged. A restart notices that it is missing. */
    Checkpoint withoutState(long offset) {
        return new Checkpoint(coveredEnd, minStamp, offset, 0, Math.max(1, stateBytes));
    }
}
