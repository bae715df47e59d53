package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;

/**
 * A mirror as its leader sees it, from one Hello to the next. The stages:
 *
 * <pre>
 * Hello of a needed mirror      ──► ADOPTED   has all that is committed; gets the leader's events
 * Hello of an abandoned one     ──► MERGING   shows what it has, no events yet ──► CUT
 * Hello of any other            ──► CUT       gets the leader's events; what is older is compared, then backfilled
 * </pre>
 *
 * Owned by the queue's executor.
 */
public final class MirrorSession {
    /** How the leader treats the mirror. */
    enum Stage {
        /** A member, or a mirror with a pending join. It gets the leader's events. */
        ADOPTED,
        /** An abandoned replica that is being merged. It gets no events yet. */
        MERGING,
        /** Any other mirror. It gets the leader's events; older messages are compared, then backfilled. */
        CUT
    }

    private final int node;
    final SessionId id;
    Stage stage;

    MessageId received = MessageId.ZERO;
    MessageId durable = MessageId.ZERO;
    boolean hasAcked;
    /** Whether the mirror has once answered all events within the mirror deadline in this session. */
    boolean hasCaughtUp;

    /**
     * How many control messages were sent. The two fields below: how many of them the mirror has received, and has on
     * disk.
     */
    long sentControlCount;

    long ackedControlCount;
    long durableControlCount;

    /** The last id to be compared. Later events come from this leader. */
    MessageId compareUpTo = MessageId.ZERO;
    /** The mirror may join when this event is committed, because a member cannot undo its base. */
    MessageId joinAfter = MessageId.ZERO;
    /** Whether all ranges were compared. */
    boolean isCompared;
    /** Messages that the leader has, and that the mirror lacks and was not sent yet. */
    IdRangeSet missingIds = new IdRangeSet();
    /** Whether messages are being read for a backfill. */
    boolean isReading;
    /** Whether the mirror is getting the messages that it lacks. With ha-sync-mode manual that needs sync_queue. */
    public boolean isSynchronising;
    /**
     * Messages that an abandoned replica has and the leader does not. It drops them when everything that it had is safe
     * elsewhere.
     */
    IdRangeSet deferredDropIds = new IdRangeSet();

    /** Merge-back: ids up to {@code mergeRangeEnd} whose messages the leader still needs from the mirror. */
    IdRangeSet idsToMerge = new IdRangeSet();

    MessageId mergeRangeEnd = MessageId.ZERO;

    MirrorSession(int node, SessionId id, Stage stage) {
        this.node = node;
        this.id = id;
        this.stage = stage;
    }

    public int node() {
        return node;
    }

    public SessionId id() {
        return id;
    }

    /** The last event that the mirror has received, by its own answer. */
    public MessageId received() {
        return received;
    }

    /** The last event that the mirror has on disk, by its own answer. */
    public MessageId durable() {
        return durable;
    }

    /** Whether the mirror gets the leader's events. */
    boolean isStreaming() {
        return stage != Stage.MERGING;
    }

    /** How many events the mirror was sent and has not answered, of the epoch in which the log ends. */
    public long unackedEvents(MessageId logEnd) {
        MessageId ackedUpTo = received.compareTo(compareUpTo) > 0 ? received : compareUpTo;
        if (!isStreaming() || ackedUpTo.compareTo(logEnd) >= 0) {
            return 0;
        }
        return ackedUpTo.epoch() == logEnd.epoch() ? logEnd.index() - ackedUpTo.index() : logEnd.index();
    }

    /** How many messages the mirror lacks. */
    public long missingCount() {
        return missingIds.size();
    }

    /** Whether the mirror has received everything that it lacked. */
    boolean isComplete() {
        return isStreaming()
                && isCompared
                && missingIds.isEmpty()
                && !isReading
                && ackedControlCount == sentControlCount;
    }
}
