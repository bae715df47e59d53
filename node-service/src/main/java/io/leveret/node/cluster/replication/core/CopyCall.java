package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RunSet;
import java.util.List;

/**
 * What the replication link of a passive cluster asks the leader of a queue: see docs/internals/replication.md, "Passive
 * clusters". A session begins with the range at {@link MessageId#ZERO}, on both sides, and ends with any failure.
 */
public sealed interface CopyCall {
    /** Asks the passive leader for its messages from this id on. */
    record Survey(long session, MessageId from) implements CopyCall {}

    /** Shows the active leader what the passive one holds. */
    record Compare(long session, CopyAnswer.Held held) implements CopyCall {}

    /** Asks the active leader for the messages that the copy lacks, and for those that have left since the last pull. */
    record Pull(long session) implements CopyCall {}

    /**
     * Changes the passive queue. Answered when the result is on all needed disks.
     *
     * @param known ids that the active leader knows, so that the way back can tell settled messages from unknown ones
     */
    record Put(long session, List<CopyPart> parts, RunSet known, RunSet removed) implements CopyCall {}

    /** Reads the oldest of these messages at the passive leader, to set them aside. */
    record Read(RunSet ids) implements CopyCall {}

    /** Asks a leader for the checksums of its oldest committed messages among these ids. It needs no session. */
    record Checksum(RunSet ids) implements CopyCall {}

    /** Asks the leader of an auto-delete queue whether it has consumers, or waits for their return. */
    record AskConsumed() implements CopyCall {}

    /** Tells the passive leader of an auto-delete queue what the active one has answered to {@link AskConsumed}. */
    record MarkConsumed(boolean isConsumed) implements CopyCall {}

    /** A call for the queue of this name in the link's vhost. */
    record To(String queue, CopyCall call) {}
}
