package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessages;
import java.util.HashSet;
import java.util.Set;

/**
 * The leader takes over messages that a lossy promotion left on an abandoned replica. See
 * docs/internals/replication.md, "Merge back after a lossy promotion". Owned by the queue's executor. Bound: for each
 * abandoned replica one range of ids at a time.
 */
final class MergeBack {
    /** The most runs of ids in one request, and the most messages in its answer. */
    static final int MAX_BATCH_SIZE = 256;
    /** The most bytes of bodies that a replica sends at once, but for a single larger message. */
    static final long MAX_BATCH_BYTES = 1 << 20;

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
     * The replica shows a range of its ids. What is settled there is settled here, too; what is live there and unknown
     * here is asked for.
     *
     * @return whether that was the last range, and nothing is wanted of it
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
     * The ids that may be settled here because another replica knows them to be settled. Messages that are out for
     * delivery stay, and so do messages of this epoch, which the other replica cannot know.
     */
    private IdRangeSet filterReady(IdRangeSet ids) {
        IdRangeSet readyIds = new IdRangeSet();
        ids.forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            for (long index = fromIndex; index <= toIndex; index++) {
                MessageId id = new MessageId(fromEpoch, index);
                if (fromEpoch < log.epoch() && live.isReady(id)) {
                    readyIds.add(id);
                }
            }
        });
        return readyIds;
    }

    /** Asks for the next messages, or for the next range. @return whether there is neither */
    private boolean requestNext(MirrorSession session) {
        // A run may name a million ids. The replica brings as many messages as one answer may have.
        IdRangeSet nextIds = session.idsToMerge.slice(0, MAX_BATCH_SIZE);
        boolean isComplete = nextIds.isEmpty() && session.mergeRangeEnd.compareTo(session.compareUpTo) >= 0;
        if (!isComplete) {
            output.send(
                    session.node(),
                    new ReplicaMessage.MergeRequest(log.epoch(), session.id, session.mergeRangeEnd, nextIds));
        }
        return isComplete;
    }

    /**
     * Takes over messages that were asked for. Of a publish that is here under another id, only the id is noted.
     *
     * @return whether nothing more is wanted of the replica
     */
    boolean merge(MirrorSession session, ReplicaMessage.MergeResponse response) {
        IdRangeSet duplicates = new IdRangeSet();
        IdRangeSet transientDuplicates = new IdRangeSet();
        Set<PublishId> mergedPublishIds = new HashSet<>();
        for (MessageCopy copy : response.copies()) {
            if (state.knownIds().contains(copy.id()) && rules.isEnabled(ProtocolRule.MERGE_SKIPS_KNOWN)) {
                continue;
            }
            PublishId publishId = copy.publishId();
            boolean isDuplicate =
                    publishId != null && (isAlreadyAccepted(publishId) || mergedPublishIds.contains(publishId));
            if (isDuplicate && rules.isEnabled(ProtocolRule.MERGE_SKIPS_DUPLICATES)) {
                boolean isJournalled = copy.message().isPersistent() && state.isDurable();
                (isJournalled ? duplicates : transientDuplicates).add(copy.id());
                continue;
            }
            log.appendEvent(new ReplicaRecord.Merged(log.nextId(), copy));
            output.onMerged(copy.id());
            if (publishId != null) {
                mergedPublishIds.add(publishId);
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

    private boolean isAlreadyAccepted(PublishId publishId) {
        DedupeTables dedupe = state.dedupeTables();
        MessageId acceptedId = dedupe.acceptedId(publishId);
        if (acceptedId != null
                && (state.knownIds().contains(acceptedId) || !rules.isEnabled(ProtocolRule.DEDUPE_COUNTS_KNOWN_ONLY))) {
            return true;
        }
        MessageId resentId = dedupe.resentId(publishId);
        return resentId != null && state.knownIds().contains(resentId);
    }
}
