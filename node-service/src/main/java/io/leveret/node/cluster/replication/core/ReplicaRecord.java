package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.AuxiliaryState;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.List;

/**
 * A change to a replica. A replica's state is the result of applying its records in order. The same encoding
 * ({@link ReplicaRecordCodec}) is used for the journal, the stream to the mirrors, backfill and recovery.
 *
 * <p>{@link Event}s are numbered by the leader and are identical on every replica. {@link Local} records describe what
 * one replica did to match its leader, or what it needs after a restart.
 */
public sealed interface ReplicaRecord {

    /** A change made by the leader of an epoch. Replicas apply events in id order. */
    sealed interface Event extends ReplicaRecord {
        MessageId id();
    }

    /** A record that is specific to one replica. */
    sealed interface Local extends ReplicaRecord {}

    /** An event of the queue itself. Purges use {@link Purged}, which has additional fields. */
    record Queued(MessageId id, QueueEvent event) implements Event {}

    /**
     * A purge of the queue. All lower ids count as settled, so that a merge cannot resurrect a purged message.
     *
     * @param event the messages that were removed
     * @param excludedIds the messages that remain because they are out for delivery, which a mirror that lacks them
     *     must still receive. With cross-cluster replication, also the ids that only the other cluster may have.
     */
    record Purged(MessageId id, QueueEvent.Purged event, IdRangeSet excludedIds) implements Event {}

    /**
     * Puts a message that an unclean promotion left on another replica back into its original position. If
     * {@code isFromActive}, it comes from the active cluster instead, and is added even if it was settled locally.
     */
    record Merged(MessageId id, MessageCopy copy, boolean isFromActive) implements Event {
        public Merged(MessageId id, MessageCopy copy) {
            this(id, copy, false);
        }
    }

    /** Marks ids that another replica has settled and the leader never had, so that no third replica merges them. */
    record SettledElsewhere(MessageId id, IdRangeSet ids) implements Event {}

    /**
     * Records the ids under which another replica has duplicates of the leader's transient messages. Not journalled,
     * because a restart loses the leader's messages, and the other replica's copies may then be merged.
     */
    record TransientDuplicates(MessageId id, IdRangeSet ids) implements Event {}

    /**
     * The first event after an out-of-sync replica became leader in {@code lossyEpoch}. Until {@link Thaw}, the
     * deduplication entries of older epochs are retained, so that a later merge can detect duplicates.
     */
    record Freeze(MessageId id, long lossyEpoch) implements Event {}

    /** Ends a {@link Freeze} and clears the table of resent publishes, once every replica is merged and in sync. */
    record Thaw(MessageId id) implements Event {}

    /**
     * Announces a planned move, after which the leader stops delivering, or cancels the announcement. Not journalled,
     * because an announcement is invalid after a restart.
     *
     * @param isStart false if the announcement is cancelled
     * @param plannedSinceEpoch see {@link Handover#plannedSinceEpoch()}
     * @param isSyncRequested whether sync_queue was requested and has not finished
     * @param delivered a superset of the queued messages that this leader or an earlier one has delivered
     */
    record MoveAnnounced(
            MessageId id, boolean isStart, long plannedSinceEpoch, boolean isSyncRequested, IdRangeSet delivered)
            implements Event {}

    /** Records that an accepted publish was resent, so another replica may have a duplicate of its message. */
    record Resent(MessageId id, PublishId publishId, MessageId acceptedId) implements Event {}

    /** Records a channel close. {@code isLost} means that its node restarted, so publishes may have duplicates. */
    record ChannelClosed(MessageId id, ChannelKey channel, boolean isLost) implements Event {}

    /**
     * Records that these dead letters, and all messages below {@code floor}, have permanently left the queue with
     * incarnation {@code source}, and will not be resent.
     */
    record DeadLettersSettled(MessageId id, long source, MessageId floor, IdRangeSet deadLetters) implements Event {}

    /**
     * The publish ids of the transient messages that the next event settles. They are needed to detect resends after a
     * restart, and no other journal record has them.
     */
    record SettledTransients(List<Publish> publishes) implements Local {
        record Publish(PublishId publishId, MessageId id, boolean isResent) {}
    }

    /** Marks all events up to {@code lastEvent} as committed, so recovery need not keep their undo information. */
    record Committed(MessageId lastEvent) implements Local {}

    /** Records that the events after {@code lastEvent} were undone, because the new leader does not have them. */
    record Truncated(MessageId lastEvent) implements Local {}

    /**
     * Records the start of a resynchronisation: the mirror copied the leader's log position and deduplication tables,
     * and can no longer undo its own earlier events. Its messages are compared with the leader's next.
     */
    record CutBegun(MessageId end, EpochEndIndexes epochEnds, DedupeTables dedupeTables, AuxiliaryState auxiliary)
            implements Local {}

    /**
     * The result of comparing a range of ids with the leader.
     *
     * @param idsToDrop the messages that this replica has and the leader does not
     * @param known the ids in the range that the leader has queued or settled, except messages that this replica lacks
     */
    record Cut(MessageId from, MessageId to, IdRangeSet idsToDrop, IdRangeSet known) implements Local {}

    /** Adds a message that this replica lacked. */
    record Backfilled(MessageCopy copy) implements Local {}
}
