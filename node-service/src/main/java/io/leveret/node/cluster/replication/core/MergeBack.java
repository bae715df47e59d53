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
    static final int WANTED_MAX = 256;
    /** The most bytes of bodies that a replica sends at once, but for a single larger message. */
    static final long WANTED_BYTES_MAX = 1 << 20;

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
    boolean survey(MirrorSession session, ReplicaMessage.Held held) {
        IdRangeSet settledThere = held.known().minus(held.live()).within(held.from(), held.to());
        if (rules.has(ProtocolRule.MERGE_SETTLES_WHAT_IS_SETTLED_THERE)) {
            IdRangeSet fresh = settledThere.minus(state.known());
            if (!fresh.isEmpty()) {
                log.put(new ReplicaRecord.SettledElsewhere(log.nextId(), fresh));
            }
            IdRangeSet settled = notOut(settledThere.intersection(state.liveIds(held.from(), held.to())));
            if (!settled.isEmpty()) {
                log.settleElsewhere(settled);
            }
        }
        session.wanted = held.live().within(held.from(), held.to());
        if (rules.has(ProtocolRule.MERGE_SKIPS_KNOWN)) {
            session.wanted.removeAll(state.known());
        } else {
            session.wanted.removeAll(state.liveIds(held.from(), held.to()));
        }
        session.wantedTo = held.to();
        return want(session);
    }

    /**
     * The ids that may be settled here because another replica knows them to be settled. Messages that are out for
     * delivery stay, and so do messages of this epoch, which the other replica cannot know.
     */
    private IdRangeSet notOut(IdRangeSet ids) {
        IdRangeSet rest = new IdRangeSet();
        ids.forEachRun((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            for (long at = fromIndex; at <= toIndex; at++) {
                MessageId id = new MessageId(fromEpoch, at);
                if (fromEpoch < log.epoch() && live.isReady(id)) {
                    rest.add(id);
                }
            }
        });
        return rest;
    }

    /** Asks for the next messages, or for the next range. @return whether there is neither */
    private boolean want(MirrorSession session) {
        // A run may name a million ids. The replica brings as many messages as one answer may have.
        IdRangeSet next = session.wanted.part(0, WANTED_MAX);
        boolean isSurveyed = next.isEmpty() && session.wantedTo.compareTo(session.limit) >= 0;
        if (!isSurveyed) {
            output.send(
                    session.node(), new ReplicaMessage.MergeRequest(log.epoch(), session.id, session.wantedTo, next));
        }
        return isSurveyed;
    }

    /**
     * Takes over messages that were asked for. Of a publish that is here under another id, only the id is noted.
     *
     * @return whether nothing more is wanted of the replica
     */
    boolean merge(MirrorSession session, ReplicaMessage.MergeResponse brought) {
        IdRangeSet duplicates = new IdRangeSet();
        IdRangeSet transientDuplicates = new IdRangeSet();
        Set<PublishId> merged = new HashSet<>();
        for (MessageCopy each : brought.copies()) {
            if (state.known().contains(each.id()) && rules.has(ProtocolRule.MERGE_SKIPS_KNOWN)) {
                continue;
            }
            PublishId origin = each.origin();
            boolean isDuplicate = origin != null && (isHeld(origin) || merged.contains(origin));
            if (isDuplicate && rules.has(ProtocolRule.MERGE_SKIPS_DUPLICATES)) {
                boolean isLasting = each.message().isPersistent() && state.isDurable();
                (isLasting ? duplicates : transientDuplicates).add(each.id());
                continue;
            }
            log.put(new ReplicaRecord.Merged(log.nextId(), each));
            output.merged(each.id());
            if (origin != null) {
                merged.add(origin);
            }
        }
        if (!duplicates.isEmpty()) {
            log.settleDuplicates(duplicates);
        }
        if (!transientDuplicates.isEmpty()) {
            log.put(new ReplicaRecord.TransientDuplicates(log.nextId(), transientDuplicates));
        }
        session.wanted.removeAll(brought.covered());
        return want(session);
    }

    private boolean isHeld(PublishId origin) {
        DedupeTables dedupe = state.dedupe();
        MessageId held = dedupe.held(origin);
        if (held != null && (state.known().contains(held) || !rules.has(ProtocolRule.DEDUPE_COUNTS_KNOWN_ONLY))) {
            return true;
        }
        MessageId resent = dedupe.resent(origin);
        return resent != null && state.known().contains(resent);
    }
}
