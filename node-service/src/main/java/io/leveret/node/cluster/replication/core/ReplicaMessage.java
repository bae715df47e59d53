package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.AuxiliaryState;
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
        /** The replication session that the message belongs to. The mirror opens it with a {@link Hello}. */
        SessionId session();
    }

    /** A message from a leader to a mirror. */
    sealed interface ToMirror extends ReplicaMessage {
        /** The session that the message belongs to. A mirror only accepts the session of its latest Hello. */
        SessionId session();
    }

    /**
     * Identifies a session by the mirror's node process ({@code boot}), its replica generation, and the sequence number
     * of its {@link Hello}, which starts at 1 and is never reused within a process.
     */
    record SessionId(long boot, long generation, long helloNumber) {}

    /**
     * A mirror's request for a session. {@code epochEnds} describes its applied events, {@code baseEnd} is the last
     * event that it knows to be committed, and {@code tail} has the ids of its later events.
     */
    record Hello(long epoch, SessionId session, EpochEndIndexes epochEnds, MessageId baseEnd, IdRangeSet tail)
            implements ToLeader {}

    /** Instructs an in-sync replica to undo its events after {@code truncationPoint}. The leader's events follow. */
    record Adopt(long epoch, SessionId session, MessageId truncationPoint, MessageId committed) implements ToMirror {}

    /**
     * Starts resynchronising a mirror. It receives all events after {@code end}, and must report its older messages.
     *
     * @param transientDuplicates ids of duplicates of the leader's transient messages; not kept across a restart
     */
    record CutBegin(
            long epoch,
            SessionId session,
            MessageId end,
            MessageId committed,
            EpochEndIndexes epochEnds,
            DedupeTables dedupeTables,
            IdRangeSet transientDuplicates,
            AuxiliaryState auxiliary)
            implements ToMirror {}

    /** Starts a merge after an unclean promotion: the replica must report its message ids up to {@code end}. */
    record Survey(long epoch, SessionId session, MessageId end) implements ToMirror {}

    /** A batch of events in log order. An empty batch only carries the commit point. */
    record Events(long epoch, SessionId session, MessageId committed, List<ReplicaRecord.Event> events)
            implements ToMirror {}

    /** Reports the ids in a range that the mirror has queued ({@code live}), or queued or settled ({@code known}). */
    record Held(long epoch, SessionId session, MessageId from, MessageId to, IdRangeSet live, IdRangeSet known)
            implements ToLeader {}

    /**
     * The leader's response to {@link Held}, which may cover only the first part of the reported range.
     * {@code controlNumber} is a sequence number shared by the session's Compared, Backfill and Drop messages.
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

    /** Sent by the leader to end a session with too many unacked events. The mirror then requests a new session. */
    record Ended(long epoch, SessionId session) implements ToMirror {}

    /**
     * Acknowledges the last event, and the number of Compared, Backfill and Drop messages, that the mirror has received
     * and has on disk. {@code durable} is ZERO until the record that starts the session is on disk.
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
