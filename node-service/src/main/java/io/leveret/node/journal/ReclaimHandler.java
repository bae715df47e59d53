package io.leveret.node.journal;

/**
 * Forwards the journal's requests for reclaiming disk space to the queue replica that owns each stream. Called on the
 * journal's background thread. For an unknown stream, it must call {@link ReclaimRequest#dropStream}.
 */
public interface ReclaimHandler {
    /** Requests the live records in a range of positions. The stream's owner must respond promptly, exactly once. */
    void onReclaimRequest(ReclaimRequest request);

    /**
     * Called after live records have been copied to a segment. The stream's owner must switch to the new positions, and
     * discard those of messages that were settled in the meantime. The two arrays are parallel, and the old positions
     * are ascending. A new position of {@link Journal#NO_POSITION} means that the record is corrupt.
     *
     * @param onDone must be called once the owner no longer reads from the old positions; the journal then waits for
     *     pending reads, and reuses the file
     */
    void onRecordsMoved(long stream, long[] oldPositions, long[] newPositions, Runnable onDone);
}
