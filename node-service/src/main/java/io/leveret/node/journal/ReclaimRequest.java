package io.leveret.node.journal;

import java.util.function.Supplier;

/**
 * A request to a stream's owner to report which records in a range of positions are still live. The owner keeps no
 * history, so it checkpoints its current state, not its state at the end of the range.
 */
public interface ReclaimRequest {
    long stream();

    /** The start of the range, inclusive. */
    long from();

    /** The end of the range, exclusive. */
    long until();

    default boolean covers(long position) {
        return position >= from() && position < until();
    }

    /**
     * Responds with the stream's current state. The checkpoint must cover everything that the owner has appended so
     * far. A message is live as long as its record may still be read, even if it is settled but the settlement may
     * still be rolled back.
     *
     * @param livePositions supplies the positions of the live records in the range, in any order. Like
     *     {@code checkpoint}, it is called once, on the journal's background thread. The journal takes ownership of the
     *     array
     * @param checkpoint writes the stream's state without message bodies. The state must be enough to determine whether
     *     each indexed record is live
     */
    void respond(Supplier<long[]> livePositions, CheckpointWriter checkpoint);

    /** Responds that the stream has no owner, which makes the journal drop it. */
    void dropStream();
}
