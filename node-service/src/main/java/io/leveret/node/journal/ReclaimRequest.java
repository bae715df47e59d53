package io.leveret.node.journal;

import java.util.function.Supplier;

/** The question which records of a stream are still live in a range of positions. */
public interface ReclaimRequest {
    long stream();

    /** The first position of the range, inclusive. */
    long from();

    /** The end of the range, exclusive. */
    long until();

    /** Whether the position is in the range. */
    default boolean covers(long position) {
        return position >= from() && position < until();
    }

    /**
     * Answers for the stream, with its state at this moment. The checkpoint covers everything that the owner has
     * appended so far. A message is live while its record may still be read. This includes messages whose settlement
     * may be rolled back.
     *
     * @param livePositions returns the positions of live records in the range, in any order. Called once, on the
     *     journal's background thread, as {@code checkpoint} is; the journal keeps the array
     * @param checkpoint the state of the stream without message bodies; for each record with index bytes it must tell
     *     whether the record is live
     */
    void respond(Supplier<long[]> livePositions, CheckpointWriter checkpoint);

    /** Answers for a stream without an owner. The journal drops it. */
    void dropStream();
}
