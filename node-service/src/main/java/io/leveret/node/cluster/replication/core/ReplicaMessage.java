package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.List;

/**
 * A message between a queue's leader and one of its mirrors. See docs/internals/replication.md, "Mirror and leader".
 * The enclosing frame carries the queue's incarnation.
 *
 * <pre>
 * in-sync replica:        Hello ──►  ◄── Adopt, Events…           ReplicationAck… ──►
 * any other mirror:       Hello ──►  ◄── CutBegin, Events…
 *                         Held ──►   ◄── Compared                 (range by range)
 *                                    ◄── Backfill… , Drop         ReplicationAck… ──►
 * abandoned, before cut:  Hello ──►  ◄── Survey
 *                         Held ──►   ◄── MergeRequest             MergeResponse ──► (range by range)
 * slow mirror:            Hello ──►  ◄── Ended
 * </pre>
 *
 * Messages must arrive in the order in which they were sent. Only a {@link Backfill} may be overtaken.
 */
public sealed interface ReplicaMessage {
    /** The epoch of the leader that sends or receives the message. */
    long epoch();

    /** A message from a mirror to its leader. */
    sealed interface ToLeader extends ReplicaMessage {
        /** The session that the message belongs to. A Hello opens it. */
        SessionId session();
    }

    /** A message from a leader to a mirror. */
    sealed interface ToMirror extends ReplicaMessage {
        /** The session that the message belongs to. A mirror only accepts the session of its latest Hello. */
        SessionId session();
    }

    /**
     * Identifies a session by the mirror's boot and generation, and its Hello's number, which starts at 1 and is never
     * reused within a boot.
     */
    record SessionId(long boot, long generation, long helloNumber) {}

    /**
     * Requests a session. {@code epochEnds} has the mirror's applied events, {@code baseEnd} is the last one known to
     * be committed, and {@code tail} has the ids of those after it.
     */
    record Hello(long epoch, SessionId session, EpochEndIndexes epochEnds, MessageId baseEnd, IdRangeSet tail)
            implements ToLeader {}

    /** Instructs an in-sync replica to undo its events after {@code truncationPoint}. The leader's events follow. */
    record Adopt(long epoch, SessionId session, MessageId truncationPoint, MessageId committed) implements ToMirror {}

    /**
     * Starts synchronising a mirror, which receives all events after {@code end} and reports its older ones in a Held.
     *
     * @param transientDuplicates the ids that are only known to the leader while it holds a transient duplicate
     */
    record CutBegin(
            long epoch,
            SessionId session,
            MessageId end,
            MessageId committed,
            EpochEndIndexes epochEnds,
            DedupeTables dedupeTables,
            IdRangeSet transientDuplicates)
            implements ToMirror {}

    /** Starts a merge: the abandoned replica must report its ids up to {@code end} before it is cut. */
    record Survey(long epoch, SessionId session, MessageId end) implements ToMirror {}

    /** A batch of events in log order. An empty batch only carries the commit point. */
    record Events(long epoch, SessionId session, MessageId committed, List<ReplicaRecord.Event> events)
            implements ToMirror {}

    /** Reports the mirror's live and known ids in a range. */
    record Held(long epoch, SessionId session, MessageId from, MessageId to, IdRangeSet live, IdRangeSet known)
            implements ToLeader {}

    /**
     * The response to a Held, which may cover only the first part of its range. {@code controlNumber} counts the
     * session's Compared, Backfill and Drop messages.
     */
    record Compared(
            long epoch,
            SessionId session,
            long controlNumber,
            MessageId from,
            MessageId to,
            IdRangeSet idsToDrop,
            IdRangeSet known)
            implements ToMirror {}

    /** Requests messages for a merge. An empty set of ids means that the range up to {@code to} is complete. */
    record MergeRequest(long epoch, SessionId session, MessageId to, IdRangeSet ids) implements ToMirror {}

    /** The messages requested for a merge. The replica has no message for any other id in {@code coveredIds}. */
    record MergeResponse(long epoch, SessionId session, IdRangeSet coveredIds, List<MessageCopy> copies)
            implements ToLeader {}

    /** Messages that the mirror lacks. */
    record Backfill(long epoch, SessionId session, long controlNumber, List<MessageCopy> copies) implements ToMirror {}

    /** Instructs a merged replica to drop the messages that the leader lacks, once the merge is safely stored. */
    record Drop(long epoch, SessionId session, long controlNumber, IdRangeSet ids) implements ToMirror {}

    /** Ends a session with too many unacked events. The mirror then has all that was sent, and requests a new one. */
    record Ended(long epoch, SessionId session) implements ToMirror {}

    /**
     * Acknowledges the last event and the number of control messages that the mirror has received in this session, and
     * has on disk. {@code durable} is ZERO until the start of the session is on disk.
     */
    record ReplicationAck(
            long epoch,
            SessionId session,
            MessageId received,
            MessageId durable,
            long controlCount,
            long durableControlCount)
            implements ToLeader {}
}
