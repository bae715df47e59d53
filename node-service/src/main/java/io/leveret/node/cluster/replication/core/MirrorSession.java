package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;

/**
 * The leader's state for one mirror, from one Hello to the next. A {@link Stage#MERGING} session later becomes
 * {@link Stage#CUT}. Owned by the queue's executor.
 */
public final class MirrorSession {
    enum Stage {
        /** An in-sync replica, or a mirror with a pending join. Receives the leader's events. */
        ADOPTED,
        /** An abandoned replica, which reports what it has for the merge. Receives no events yet. */
        MERGING,
        /** Any other mirror. Receives the leader's events, while older messages are compared and backfilled. */
        CUT
    }

    private final int node;
    final SessionId id;
    Stage stage;

    MessageId received = MessageId.ZERO;
    MessageId durable = MessageId.ZERO;
    boolean hasAcked;
    /** Whether the mirror has, at some point in this session, acknowledged all events within the deadline. */
    boolean hasCaughtUp;

    /** The number of control messages sent. The next two fields count those received and those on disk. */
    long sentControls;

    long ackedControls;
    long durableControls;

    /** The last id to compare. Later events are streamed by this leader. */
    MessageId compareUpTo = MessageId.ZERO;
    /** The event that must be committed before the mirror may join, since an in-sync replica cannot undo its base. */
    MessageId joinAfter = MessageId.ZERO;
    /** Whether all ranges have been compared. */
    boolean isCompared;
    /** The messages that the mirror lacks and that have not been sent yet. */
    IdRangeSet missingIds = new IdRangeSet();
    /** Whether messages are being read for a backfill. */
    boolean isReading;
    /** Whether the mirror is being backfilled. With ha-sync-mode manual, this requires sync_queue. */
    public boolean isSynchronising;
    /** Messages that the abandoned replica has and the leader lacks. Dropped once the merge is safely stored. */
    IdRangeSet deferredDropIds = new IdRangeSet();

    /** The ids up to {@code mergeRangeEnd} whose messages the leader has yet to merge from this replica. */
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

    /** Returns the last event that the mirror has acknowledged as received. */
    public MessageId received() {
        return received;
    }

    /** Returns the last event that the mirror has acknowledged as on disk. */
    public MessageId durable() {
        return durable;
    }

    /** Returns whether the mirror receives the leader's events. */
    boolean isStreaming() {
        return stage != Stage.MERGING;
    }

    /** Returns the number of unacknowledged events in the last epoch of the log. */
    public long unackedEvents(MessageId logEnd) {
        MessageId ackedUpTo = received.compareTo(compareUpTo) > 0 ? received : compareUpTo;
        if (!isStreaming() || ackedUpTo.compareTo(logEnd) >= 0) {
            return 0;
        }
        return ackedUpTo.epoch() == logEnd.epoch() ? logEnd.index() - ackedUpTo.index() : logEnd.index();
    }

    public long missingCount() {
        return missingIds.size();
    }

    /** Returns whether the mirror has received all the messages that it lacked. */
    boolean isComplete() {
        return isStreaming() && isCompared && missingIds.isEmpty() && !isReading && ackedControls == sentControls;
    }
}
