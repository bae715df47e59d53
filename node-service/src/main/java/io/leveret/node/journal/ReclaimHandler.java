package io.leveret.node.journal;

/**
 * Answers for the streams when storage is released. The journal calls it on its background thread, and it passes the
 * question to the owner of the stream. {@link ReclaimRequest#dropStream} is the answer for an unknown stream.
 */
public interface ReclaimHandler {
    /**
     * Asks for the live records in a range of positions. The owner of the stream must answer exactly once, and soon.
     */
    void onReclaimRequest(ReclaimRequest request);

    /**
     * Records were copied. The owner must read them at their new positions, and discard the new positions of messages
     * that were settled in the meantime. {@link Journal#NO_POSITION} as new position means that the record is damaged.
     *
     * @param oldPositions old positions, ascending
     * @param newPositions the new position of each
     * @param onDone must be called when the owner requests no old position any more; the journal then waits for the
     *     earlier reads, and reuses the file
     */
    void onRecordsMoved(long stream, long[] oldPositions, long[] newPositions, Runnable onDone);
}
