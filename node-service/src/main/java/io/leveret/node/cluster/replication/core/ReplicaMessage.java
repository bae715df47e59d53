package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.List;

/**
 * A message between the leader and a mirror of one queue: see docs/internals/replication.md, "Mirror and leader". The
 * frame around it names the incarnation of the queue.
 *
 * <pre>
 * member of the in-sync set:   Hello ──►  ◄── Adopt, Events…            Answer… ──►
 * any other:                   Hello ──►  ◄── CutBegin, Events…
 *                              Held ──►   ◄── Compared                  (range by range)
 *                                         ◄── Backfill… , Drop          Answer… ──►
 * abandoned, before its cut:   Hello ──►  ◄── Survey
 *                              Held ──►   ◄── Want    Brought ──►       (range by range), then as any other
 * too slow a mirror:           Hello ──►  ◄── Ended
 * </pre>
 *
 * These messages must arrive in the order in which they were sent. Only a {@link Backfill} may arrive after later ones.
 */
public sealed interface ReplicaMessage {
    /** The epoch of the leader that sends or receives the message. */
    long epoch();

    /** From a mirror to its leader. */
    sealed interface ToLeader extends ReplicaMessage {
        /** The session that the message belongs to. A Hello opens it. */
        SessionId session();
    }

    /** From a leader to a mirror. */
    sealed interface ToMirror extends ReplicaMessage {
        /** The session that the message belongs to. A mirror accepts only the one of its last Hello. */
        SessionId session();
    }

    /**
     * Names a session.
     *
     * @param boot of the mirror's node
     * @param generation of the mirror
     * @param helloNumber 1, 2, 3 … within the boot: never used again
     */
    record SessionId(long boot, long generation, long helloNumber) {}

    /**
     * The mirror asks for a session.
     *
     * @param epochEnds which events it has applied
     * @param baseEnd its last event that it knows to be committed
     * @param tail the events after it
     */
    record Hello(long epoch, SessionId session, EpochEndIndexes epochEnds, MessageId baseEnd, IdRangeSet tail)
            implements ToLeader {}

    /** A member keeps events up to the point and undoes the rest; the leader's events follow. */
    record Adopt(long epoch, SessionId session, MessageId truncationPoint, MessageId committed) implements ToMirror {}

    /**
     * The mirror is cut. It gets all events after {@code end}, and older messages are compared. The mirror begins with
     * a Held.
     *
     * @param transientDuplicates ids that the leader knows only while it holds a transient duplicate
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

    /** Merge-back: the mirror must show what it holds up to {@code end}, before it is cut. */
    record Survey(long epoch, SessionId session, MessageId end) implements ToMirror {}

    /** Events in their order. Without any it only tells how far the log is committed. */
    record Events(long epoch, SessionId session, MessageId committed, List<ReplicaRecord.Event> events)
            implements ToMirror {}

    /** The ids in from..to that are live on the mirror, and those that it knows. */
    record Held(long epoch, SessionId session, MessageId from, MessageId to, IdRangeSet live, IdRangeSet known)
            implements ToLeader {}

    /**
     * The answer to a Held. It may end before the range of the Held does.
     *
     * @param controlNumber counts Compared, Backfill and Drop of the session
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

    /** Merge-back: the leader asks for messages. Without ids, the range up to {@code to} is done. */
    record MergeRequest(long epoch, SessionId session, MessageId to, IdRangeSet ids) implements ToMirror {}

    /** Merge-back: messages that the leader asked for. A covered id whose message is missing here has none. */
    record MergeResponse(long epoch, SessionId session, IdRangeSet coveredIds, List<MessageCopy> copies)
            implements ToLeader {}

    /** Messages that the mirror lacks. */
    record Backfill(long epoch, SessionId session, long controlNumber, List<MessageCopy> copies) implements ToMirror {}

    /**
     * Messages that an abandoned replica has and the leader does not. It kept them until everything was safe elsewhere.
     */
    record Drop(long epoch, SessionId session, long controlNumber, IdRangeSet ids) implements ToMirror {}

    /**
     * The leader has ended the session, because the mirror leaves too much unanswered. The mirror has received
     * everything that was sent before, and asks for a new session.
     */
    record Ended(long epoch, SessionId session) implements ToMirror {}

    /**
     * How far the mirror has received the log, and has it on disk.
     *
     * @param received the last event that it has received
     * @param durable the last event that it has on disk; ZERO until the beginning of the session is on disk
     * @param controlCount how many control messages of the session it has received
     * @param durableControlCount how many of them it has on disk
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
