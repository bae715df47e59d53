package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.List;

/**
 * A change of a replica. The state of a replica is the result of its records in their order. One encoding ({@link
 * ReplicaRecordCodec}) serves the journal, the stream to the mirrors, backfill and recovery.
 *
 * <p>The leader numbers {@link Event}s, and they are the same on every replica. {@link Local} records say what one
 * replica did to be like its leader, or what it needs after a restart.
 */
public sealed interface ReplicaRecord {

    /** A change that the leader of an epoch decided. Replicas apply events in the order of their ids. */
    sealed interface Event extends ReplicaRecord {
        MessageId id();
    }

    /** A record of one replica alone. */
    sealed interface Local extends ReplicaRecord {}

    /** A message was published, or messages were settled. A purge is a {@link Purged}, which has more fields. */
    record Queued(MessageId id, QueueEvent event) implements Event {}

    /**
     * The queue was purged. All ids below this one are known from now on, so that no merge brings a purged message
     * back.
     *
     * @param event the messages that left
     * @param excludedIds the messages that stay because they are out for delivery; a mirror that lacks one of them still has
     *     to get it. In a pair of clusters, also the ids that only the other cluster may have
     */
    record Purged(MessageId id, QueueEvent.Purged event, IdRangeSet excludedIds) implements Event {}

    /**
     * A message that a lossy promotion had left behind is back in its old place.
     *
     * @param isFromActive the message comes from the active cluster instead, which decides even if it was settled here
     */
    record Merged(MessageId id, MessageCopy copy, boolean isFromActive) implements Event {
        public Merged(MessageId id, MessageCopy copy) {
            this(id, copy, false);
        }
    }

    /**
     * Another replica knows these ids to be settled, and the leader never had them. They must not be merged from a
     * third replica.
     */
    record SettledElsewhere(MessageId id, IdRangeSet ids) implements Event {}

    /**
     * Another replica has transient messages of this queue under these ids, and the leader has them under others. The
     * ids are known only as long as the leader's messages are here: a restart loses both. Not journalled.
     */
    record TransientDuplicates(MessageId id, IdRangeSet ids) implements Event {}

    /**
     * The first event after a lossy promotion. From here on the dedupe tables keep every entry with an older id,
     * whatever the floors say.
     *
     * @param lossyEpoch the epoch that began with the promotion
     */
    record Freeze(MessageId id, long lossyEpoch) implements Event {}

    /**
     * Every replica is in sync and none is abandoned. The freeze ends, and the queue forgets which publishes were
     * resent.
     */
    record Thaw(MessageId id) implements Event {}

    /**
     * The leader announces a planned move and delivers nothing from here on, or it takes the announcement back. Not
     * journalled, because the announcement does not count after a restart.
     *
     * @param isStart false: the announcement is taken back
     * @param plannedSinceEpoch see {@link Handover#plannedSinceEpoch()}
     * @param isSyncRequested whether sync_queue was asked for and is not done
     * @param delivered the messages in the queue that this leader or an earlier one has delivered; it may name more
     */
    record MoveAnnounced(
            MessageId id, boolean isStart, long plannedSinceEpoch, boolean isSyncRequested, IdRangeSet delivered)
            implements Event {}

    /** A publish came again whose message is in the queue. Another replica may have a duplicate of the message. */
    record Resent(MessageId id, PublishId publishId, MessageId acceptedId) implements Event {}

    /**
     * The channel publishes no more.
     *
     * @param isLost whether its node restarted: its last publishes may have reached other leaders, too
     */
    record ChannelClosed(MessageId id, ChannelKey channel, boolean isLost) implements Event {}

    /**
     * Dead letters have left their source for good. No copy of them comes again.
     *
     * @param source the incarnation of the source
     * @param floor all messages of the source below this id have left it, too
     */
    record DeadLettersSettled(MessageId id, long source, MessageId floor, IdRangeSet deadLetters) implements Event {}

    /**
     * The publishes of transient messages that the next event settles. They are in no other record, and their origins
     * may send them again.
     */
    record SettledTransients(List<Publish> publishes) implements Local {
        /** One publish; {@code isResent} when it came more than once. */
        record Publish(PublishId publishId, MessageId id, boolean isResent) {}
    }

    /** All events up to the point are committed. A restart need not be able to undo them. */
    record Committed(MessageId lastEvent) implements Local {}

    /** The events after the point were undone, because the new leader does not have them. */
    record Truncated(MessageId lastEvent) implements Local {}

    /**
     * The replica was cut: it took over the ends and the dedupe tables of its leader, and everything that it held
     * became base. Its messages are compared from here on.
     *
     * @param end the last event of the leader
     */
    record CutBegun(MessageId end, EpochEndIndexes epochEnds, DedupeTables dedupeTables) implements Local {}

    /**
     * A range of ids was compared with the leader.
     *
     * @param idsToDrop messages that this replica has and the leader does not
     * @param known the ids of the range that the leader knows, without the messages that this replica lacks
     */
    record Cut(MessageId from, MessageId to, IdRangeSet idsToDrop, IdRangeSet known) implements Local {}

    /** A message arrived that this replica lacked. */
    record Backfilled(MessageCopy copy) implements Local {}
}
