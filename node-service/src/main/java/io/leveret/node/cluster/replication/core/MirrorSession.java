package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;

/**
 * The leader's state for one replication session with a mirror, which the mirror opens with a Hello message. Owned by
 * the queue's executor.
 */
public final class MirrorSession {
    enum Stage {
        /** The mirror is in sync, or about to be marked as such, and only needs the leader's stream of events. */
        ADOPTED,
        /** The leader is merging messages that only this replica has. It receives no events until the next stage. */
        MERGING,
        /** The mirror is out of sync. It receives new events while its older messages are compared and backfilled. */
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

    /** Number of Compared, Backfill and Drop messages sent. The next two fields count those acked and on disk. */
    long sentControls;

    long ackedControls;
    long durableControls;
    final UnackedBackfills unackedBackfills = new UnackedBackfills();

    /** The last message id to compare with the mirror. Later events reach it through the leader's event stream. */
    MessageId compareUpTo = MessageId.ZERO;
    /** The event that must be committed before the mirror may become in sync, as it cannot undo events up to it. */
    MessageId joinAfter = MessageId.ZERO;
    /** The commit point at the last tick. */
    MessageId trailedCommit = MessageId.ZERO;
    /** Consecutive ticks at which the mirror lacked only events committed since the previous tick. */
    int trailingTicks;
    /** Whether commits wait for this out-of-sync mirror until the next tick, so that it can catch up and join. */
    boolean isHoldingCommits;

    /** Whether all of the mirror's message ids have been compared with the leader's. */
    boolean isCompared;
    /** The messages that the mirror lacks and that have not been sent yet. */
    IdRangeSet missingIds = new IdRangeSet();
    /** Whether messages are being read for a backfill. */
    boolean isReading;
    /** Whether the mirror is being backfilled. With ha-sync-mode manual, this requires sync_queue. */
    public boolean isSynchronising;
    /** Messages that the mirror must drop, but only once the leader has safely stored those merged from it. */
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
