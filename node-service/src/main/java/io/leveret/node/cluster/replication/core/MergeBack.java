package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessages;
import java.util.HashSet;
import java.util.Set;

/**
 * Merges back the messages that only a returning replica has, after an out-of-sync replica was promoted in its absence.
 * Processes one id range at a time per replica. Owned by the queue's executor. See docs/internals/replication.md,
 * "Merge back after a lossy promotion".
 */
final class MergeBack {
    /** Maximum number of id ranges in a merge request. */
    static final int MAX_REQUEST_RANGES = 256;
    /** Size at which a merge response is full. Its last message may exceed the limit. */
    static final long MAX_BATCH_BYTES = 1 << 20;
    /** Added to each message's size for its id and bookkeeping, which bounds a response of empty messages. */
    static final int MESSAGE_OVERHEAD_BYTES = 256;

    private final LeaderLog log;
    private final ReplicaState state;
    private final LiveMessages live;
    private final LeaderOutput output;
    private final ProtocolRules rules;

    MergeBack(LeaderLog log, LeaderOutput output, ProtocolRules rules) {
        this.log = log;
        this.state = log.state();
        this.live = state.queue().live();
        this.output = output;
        this.rules = rules;
    }

    /**
     * Handles a returning replica's report on a range of message ids. Settles the messages that the replica has
     * settled, and requests those that the leader never had. Returns whether the merge is complete.
     */
    boolean onRangeReport(MirrorSession session, ReplicaMessage.Held report) {
        IdRangeSet settledRemotely = report.known().minus(report.live()).within(report.from(), report.to());
        if (rules.isEnabled(ProtocolRule.MERGE_SETTLES_WHAT_IS_SETTLED_THERE)) {
            IdRangeSet newIds = settledRemotely.minus(state.knownIds());
            if (!newIds.isEmpty()) {
                log.appendEvent(new ReplicaRecord.SettledElsewhere(log.nextId(), newIds));
            }
            IdRangeSet settled = filterReady(settledRemotely.intersection(state.liveIds(report.from(), report.to())));
            if (!settled.isEmpty()) {
                log.applyRemoteSettlements(settled);
            }
        }
        session.idsToMerge = report.live().within(report.from(), report.to());
        if (rules.isEnabled(ProtocolRule.MERGE_SKIPS_KNOWN)) {
            session.idsToMerge.removeAll(state.knownIds());
        } else {
            session.idsToMerge.removeAll(state.liveIds(report.from(), report.to()));
        }
        session.mergeRangeEnd = report.to();
        return requestNext(session);
    }

    /**
     * Returns the ids that may be settled on behalf of another replica. Excludes messages that are out for delivery,
     * and messages of this epoch, which the other replica cannot have seen.
     */
    private IdRangeSet filterReady(IdRangeSet ids) {
        IdRangeSet readyIds = new IdRangeSet();
        ids.forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            for (long index = fromIndex; index <= toIndex; index++) {
                MessageId id = new MessageId(fromEpoch, index);
                if (fromEpoch < log.epoch() && !live.isUnacked(id)) {
                    readyIds.add(id);
                }
            }
        });
        return readyIds;
    }

    /** Requests the next messages, or the next range. Returns true if there is nothing left to request. */
    private boolean requestNext(MirrorSession session) {
        // One id range may cover a million messages, so the replica returns only as many as fit into a response.
        IdRangeSet nextIds = session.idsToMerge.slice(0, MAX_REQUEST_RANGES);
        boolean isComplete = nextIds.isEmpty() && session.mergeRangeEnd.compareTo(session.compareUpTo) >= 0;
        if (!isComplete) {
            output.send(
                    session.node(),
                    new ReplicaMessage.MergeRequest(log.epoch(), session.id, session.mergeRangeEnd, nextIds));
        }
        return isComplete;
    }

    /** Appends a replica's messages to the queue, skipping duplicates. Returns whether the merge is complete. */
    boolean merge(MirrorSession session, ReplicaMessage.MergeResponse response) {
        IdRangeSet duplicates = new IdRangeSet();
        IdRangeSet transientDuplicates = new IdRangeSet();
        Set<PublishId> merged = new HashSet<>();
        for (MessageCopy copy : response.copies()) {
            if (state.knownIds().contains(copy.id()) && rules.isEnabled(ProtocolRule.MERGE_SKIPS_KNOWN)) {
                continue;
            }
            PublishId publishId = copy.publishId();
            boolean isDuplicate = publishId != null
                    && (state.originalId(publishId) != null
                            || merged.contains(publishId)
                            || isResentByClient(copy, publishId));
            if (isDuplicate && rules.isEnabled(ProtocolRule.MERGE_SKIPS_DUPLICATES)) {
                boolean isJournalled = copy.message().isPersistent() && state.isDurable();
                (isJournalled ? duplicates : transientDuplicates).add(copy.id());
                continue;
            }
            log.appendEvent(new ReplicaRecord.Merged(log.nextId(), copy));
            output.onMerged(copy.id());
            if (publishId != null) {
                merged.add(publishId);
            }
        }
        if (!duplicates.isEmpty()) {
            log.settleDuplicates(duplicates);
        }
        if (!transientDuplicates.isEmpty()) {
            log.appendEvent(new ReplicaRecord.TransientDuplicates(log.nextId(), transientDuplicates));
        }
        session.idsToMerge.removeAll(response.coveredIds());
        return requestNext(session);
    }

    /**
     * Whether the message was never confirmed, and its publisher has since sent its key again. A confirmed message is
     * never dropped for its key, which may have been reused after its window.
     */
    private boolean isResentByClient(MessageCopy copy, PublishId publishId) {
        return state.isDurable()
                && copy.message().isPersistent()
                && copy.id().epoch() >= output.incompleteEpoch()
                && !publishId.isDeadLetter()
                && ChannelKey.of(publishId).isDeduplicated()
                && (DedupeTables.DROPPED_FOR_KEY.equals(state.dedupe().resentId(publishId))
                        || output.deduplicate(copy.message()));
    }
}
