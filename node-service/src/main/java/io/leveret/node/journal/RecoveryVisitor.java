package io.leveret.node.journal;

import java.nio.ByteBuffer;

/**
 * Receives the content of the journal during recovery, in append order for each stream. Buffers are valid during the
 * call only.
 *
 * <p>A checkpoint is the state of the owner at one moment. Records after it are applied ({@link #onRecord}). Older
 * records only tell the positions of the messages that are live in that state ({@link #onStoredRecord}).
 */
public interface RecoveryVisitor {
    /** The state that the owner gave with its last answer. It comes first. A stream without this call begins empty. */
    void onCheckpoint(long stream, CheckpointReader state);

    /**
     * A record that is older than the stream's checkpoint. If its message is live in the checkpoint, this is the
     * position of the message. A later call for the same message replaces the position.
     *
     * @param meta the payload bytes that are repeated in the index
     * @param payloadBytes the size of the whole payload, including these bytes
     * @return whether the message is live
     */
    boolean onStoredRecord(long stream, long position, int type, ByteBuffer meta, int payloadBytes);

    /** A record that was appended after the checkpoint. */
    void onRecord(long stream, long position, int type, ByteBuffer payload);

    /** The stream was dropped here. Later records under this number belong to a new stream. */
    void onDropped(long stream);

    /**
     * The last checkpoint of the stream is unreadable, and an older one or none comes in its place. So the message of a
     * {@link #onStoredRecord} record that the state does not know may be live. Called before {@link #onCheckpoint}.
     */
    void onCheckpointLost(long stream);

    /**
     * Some records of this stream are unreadable, so the visited records do not form a state that the stream ever had.
     * All others are visited, before or after this call.
     */
    void onCorruption(long stream, String reason);
}
