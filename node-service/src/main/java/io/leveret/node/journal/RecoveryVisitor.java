package io.leveret.node.journal;

import java.nio.ByteBuffer;

/**
 * Receives the content of the journal during recovery, in append order for each stream. Buffers are only valid during
 * the call.
 *
 * <p>A checkpoint is a snapshot of the stream owner's state. Later records are replayed ({@link #onRecord}). Earlier
 * records only supply the positions of the messages that are live in the snapshot ({@link #onStoredRecord}).
 */
public interface RecoveryVisitor {
    /** Called with the stream's last checkpoint, before its records. A stream without a checkpoint starts empty. */
    void onCheckpoint(long stream, CheckpointReader state);

    /**
     * Called for a record that precedes the stream's checkpoint, to supply the position of its message. A later call
     * for the same message overrides the position. Returns whether the message is live in the checkpoint.
     *
     * @param meta the payload bytes that are repeated in the index
     * @param payloadBytes the size of the whole payload, including {@code meta}
     */
    boolean onStoredRecord(long stream, long position, int type, ByteBuffer meta, int payloadBytes);

    /** Called for a record that was appended after the checkpoint. */
    void onRecord(long stream, long position, int type, ByteBuffer payload);

    /** Called when the stream was dropped at this point. Later records with its number belong to a new stream. */
    void onDropped(long stream);

    /**
     * Called before {@link #onCheckpoint} if the stream's last checkpoint is unreadable. Recovery then uses an older
     * checkpoint or none, so a message passed to {@link #onStoredRecord} may be live although that checkpoint lacks it.
     */
    void onCheckpointLost(long stream);

    /**
     * Called when some records of the stream are unreadable, so the replayed state may be one that the stream never
     * had. All readable records are still visited, before or after this call.
     */
    void onCorruption(long stream, String reason);
}
