package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.cluster.replication.core.MirrorSession.Stage;
import io.leveret.node.cluster.replication.core.ReplicaMessage.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Synchronises a leader's mirrors. An in-sync mirror only needs the latest events. Any other is compared with the
 * leader, sent the messages that it lacks, and proposed for the in-sync set. Messages that an unclean promotion left on
 * it are merged first ({@link MergeBack}). See docs/internals/replication.md, "Adopt and truncate" and
 * "Cut, compare, backfill and join".
 *
 * <p>Per mirror, it holds the ids of the missing messages, one comparison of up to {@link ReplicaDiff#MAX_ID_RANGES} id
 * ranges, and the sizes of the batches in flight. Owned by the queue's executor.
 */
final class Reconciliation {

    /** Unacked batches allowed even if they exceed the window. One is in transit while the mirror writes the other. */
    private static final int MIN_BACKFILLS_IN_FLIGHT = 2;

    /** Ticks for which a mirror must keep pace with the commit point before commits wait for it. */
    private static final int TRAILING_TICKS_BEFORE_HOLD = 4;

    private final LeaderLog log;
    private final ReplicaState state;
    private final LiveMessages live;
    private final InSyncSet inSync;
    private final LeaderOutput output;
    private final ProtocolRules rules;
    private final MetadataProposals proposals;
    private final MergeBack mergeBack;
    private LeaderSettings settings;
    private Predicate<MirrorSession> isJoinBlocked = session -> false;
    /** Whether mirrors are backfilled: always if ha-sync-mode is automatic, otherwise after sync_queue. */
    private boolean isSynchronising;

    Reconciliation(
            LeaderLog log,
            InSyncSet inSync,
            LeaderSettings settings,
            LeaderOutput output,
            MetadataProposals proposals,
            ProtocolRules rules) {
        this.log = log;
        this.state = log.state();
        this.live = state.queue().live();
        this.inSync = inSync;
        this.settings = settings;
        this.output = output;
        this.proposals = proposals;
        this.mergeBack = new MergeBack(log, output, rules);
        this.rules = rules;
        this.isSynchronising = settings.isSyncAutomatic();
    }

    /** Returns whether sync_queue was requested and has not finished. */
    boolean isSyncRequested() {
        return isSynchronising && !settings.isSyncAutomatic();
    }

    void onMessage(int node, ReplicaMessage.ToLeader message) {
        if (message instanceof ReplicaMessage.Hello hello) {
            handleHello(node, hello);
            return;
        }
        MirrorSession session = inSync.session(node);
        if (session == null) {
            return;
        }
        if (!session.id.equals(message.session()) && rules.isEnabled(ProtocolRule.SESSION_NEEDS_BOOT_AND_GENERATION)) {
            return;
        }
        if (message instanceof ReplicaMessage.ReplicationAck ack) {
            handleAck(session, ack);
        } else if (message instanceof ReplicaMessage.Held report) {
            if (session.stage != Stage.MERGING) {
                compare(session, report);
            } else if (mergeBack.onRangeReport(session, report)) {
                startCut(session);
            }
        } else if (message instanceof ReplicaMessage.MergeResponse response && session.stage == Stage.MERGING) {
            if (mergeBack.merge(session, response)) {
                startCut(session);
            }
        }
    }

    // ---- hello

    private void handleHello(int node, ReplicaMessage.Hello hello) {
        SessionId id = hello.session();
        ReplicaSet.Replica replica = inSync.placement().replica(node);
        if (replica == null) {
            return;
        }
        boolean matchesPlacement = replica.boot() == id.boot() && replica.generation() == id.generation();
        if (!matchesPlacement && rules.isEnabled(ProtocolRule.SESSION_NEEDS_BOOT_AND_GENERATION)) {
            return;
        }
        MirrorSession previous = inSync.session(node);
        if (previous != null && previous.id.boot() == id.boot() && previous.id.helloNumber() >= id.helloNumber()) {
            return;
        }
        if (inSync.shouldAdopt(node)) {
            adopt(new MirrorSession(node, id, Stage.ADOPTED), hello);
        } else if (needsMerge(replica)) {
            MirrorSession session = new MirrorSession(node, id, Stage.MERGING);
            session.compareUpTo = comparisonEnd();
            inSync.open(session);
            output.send(node, new ReplicaMessage.Survey(log.epoch(), id, session.compareUpTo));
        } else {
            MirrorSession session = new MirrorSession(node, id, Stage.CUT);
            inSync.open(session);
            startCut(session);
        }
    }

    /** A redundant replica could only add unconfirmed writes to a compacted queue, and so revive deleted keys. */
    private boolean needsMerge(ReplicaSet.Replica replica) {
        return replica.isAbandoned()
                && rules.isEnabled(ProtocolRule.ABANDONED_IS_MERGED)
                && !(replica.isRedundant() && output.isCompacted());
    }

    /** Returns the last id to compare with a mirror. This leader streams all later events to it. */
    private MessageId comparisonEnd() {
        MessageId end = state.end();
        return end.epoch() == log.epoch() ? end : new MessageId(log.epoch(), 0);
    }

    private void adopt(MirrorSession session, ReplicaMessage.Hello hello) {
        MessageId common = lastCommonEvent(hello);
        if (rules.isEnabled(ProtocolRule.MEMBER_IS_TRUNCATED)
                && (!state.epochEnds().contains(hello.baseEnd()) || common.compareTo(state.baseEnd()) < 0)) {
            throw new IllegalStateException("member " + session.node() + " shares events up to " + common
                    + " and holds " + hello.baseEnd() + " as committed; the leader's base ends at " + state.baseEnd());
        }
        session.received = common.compareTo(state.end()) < 0 ? common : state.end();
        session.isCompared = true;
        inSync.open(session);
        output.send(session.node(), new ReplicaMessage.Adopt(log.epoch(), session.id, common, log.committed()));
        List<MirrorSession> recipients = List.of(session);
        state.forEachAfter(common, event -> output.sendEvent(event, recipients));
    }

    /** Returns the mirror's last event that this leader also has. */
    private MessageId lastCommonEvent(ReplicaMessage.Hello hello) {
        MessageId[] lastCommon = {hello.baseEnd()};
        if (!rules.isEnabled(ProtocolRule.MEMBER_IS_TRUNCATED)) {
            return hello.epochEnds().last();
        }
        hello.tail().forEachRange((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            long commonIndex = Math.min(toIndex, state.epochEnds().lastIndex(fromEpoch));
            if (commonIndex >= fromIndex) {
                lastCommon[0] = new MessageId(fromEpoch, commonIndex);
            }
        });
        return lastCommon[0];
    }

    private void startCut(MirrorSession session) {
        session.stage = Stage.CUT;
        isSynchronising |= settings.isSyncAutomatic();
        session.joinAfter = state.end();
        session.compareUpTo = comparisonEnd();
        inSync.refreshStreaming();
        output.send(
                session.node(),
                new ReplicaMessage.CutBegin(
                        log.epoch(),
                        session.id,
                        state.end(),
                        log.committed(),
                        state.epochEnds().copy(),
                        state.dedupeForCut(),
                        state.transientDuplicates().copy(),
                        state.queue().auxiliaryForCut()));
    }

    // ---- comparison

    private void compare(MirrorSession session, ReplicaMessage.Held report) {
        ReplicaDiff diff = ReplicaDiff.of(state, report.from(), report.to(), report.live());
        IdRangeSet missing = diff.missing();
        IdRangeSet idsToDrop = diff.surplus();
        IdRangeSet known = diff.known();
        if (rules.isEnabled(ProtocolRule.MISSING_IS_NOT_KNOWN)) {
            known.removeAll(missing);
        }
        session.missingIds.addAll(missing);
        session.isCompared = diff.to().compareTo(session.compareUpTo) >= 0;
        if (rules.isEnabled(ProtocolRule.JOIN_NEEDS_COMMITTED_COMPARISON)) {
            session.joinAfter = state.end();
        }
        if (isAbandoned(session.node())) {
            session.deferredDropIds.addAll(idsToDrop);
            idsToDrop = new IdRangeSet();
        }
        session.sentControls++;
        output.send(
                session.node(),
                new ReplicaMessage.Compared(
                        log.epoch(), session.id, session.sentControls, report.from(), diff.to(), idsToDrop, known));
        maybeStartBackfill(session);
    }

    private boolean isAbandoned(int node) {
        ReplicaSet.Replica replica = inSync.placement().replica(node);
        return replica != null && replica.isAbandoned();
    }

    // ---- backfill

    /** Starts reading the next missing messages, if the mirror is ready for another backfill. */
    private void maybeStartBackfill(MirrorSession session) {
        boolean isSyncEnabled = isSynchronising || state.autoResyncMirrors.contains(session.node());
        session.isSynchronising =
                isSyncEnabled && session.stage == Stage.CUT && !(session.isCompared && session.missingIds.isEmpty());
        if (!isSyncEnabled
                || session.stage != Stage.CUT
                || !session.isCompared
                || session.isReading
                || (isWindowFull(session) && session.sentControls - session.ackedControls >= MIN_BACKFILLS_IN_FLIGHT)) {
            return;
        }
        List<LiveMessage> selected = BackfillSelector.selectBatch(
                live, session.missingIds, settings.syncBatchMessages(), settings.syncBatchBytes());
        if (!selected.isEmpty()) {
            session.isReading = true;
            output.readForBackfill(session, selected);
        }
    }

    private boolean isWindowFull(MirrorSession session) {
        return session.unackedBackfills.bytes() >= settings.syncWindowBytes();
    }

    void resumeBackfill(MirrorSession session) {
        session.isReading = false;
        if (inSync.session(session.node()) == session) {
            maybeStartBackfill(session);
        }
    }

    void onBodiesRead(MirrorSession session, List<MessageCopy> copies) {
        session.isReading = false;
        if (inSync.session(session.node()) != session) {
            return;
        }
        List<MessageCopy> toSend = new ArrayList<>(copies.size());
        for (MessageCopy copy : copies) {
            if (live.contains(copy.id()) && session.missingIds.contains(copy.id())) {
                session.missingIds.remove(copy.id());
                toSend.add(copy);
            }
        }
        if (!toSend.isEmpty()) {
            session.sentControls++;
            output.send(
                    session.node(), new ReplicaMessage.Backfill(log.epoch(), session.id, session.sentControls, toSend));
            session.unackedBackfills.add(session.sentControls, toSend);
            if (!isWindowFull(session) && !session.missingIds.isEmpty()) {
                maybeStartBackfill(session);
            }
        }
    }

    void setSynchronising(boolean isSyncEnabled) {
        isSynchronising = isSyncEnabled;
        inSync.sessions().forEach(this::maybeStartBackfill);
    }

    /** Applies new settings. A change of the sync mode also affects synchronisations in progress. */
    void configure(LeaderSettings newSettings) {
        if (newSettings.isSyncAutomatic() != settings.isSyncAutomatic()) {
            isSynchronising = newSettings.isSyncAutomatic();
        }
        settings = newSettings;
    }

    /** Called when an event is committed. Messages that it settled no longer count as missing on any mirror. */
    void onCommitted(ReplicaRecord.Event event) {
        for (MirrorSession session : inSync.streamingSessions()) {
            if (session.missingIds.isEmpty()) {
                continue;
            }
            if (event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Settled settled) {
                session.missingIds.removeAll(settled.ids());
            } else if (event instanceof ReplicaRecord.Purged purged) {
                session.missingIds.removeAll(purged.event().ids());
            }
        }
    }

    // ---- acks and joins

    private void handleAck(MirrorSession session, ReplicaMessage.ReplicationAck ack) {
        session.hasAcked = true;
        MessageId end = state.end();
        session.received = max(session.received, ack.received().min(end));
        session.durable = max(session.durable, ack.durable().min(end));
        session.ackedControls = Math.max(session.ackedControls, ack.controlCount());
        session.unackedBackfills.acknowledge(session.ackedControls);
        session.durableControls = Math.max(session.durableControls, ack.durableControlCount());
        maybeStartBackfill(session);
    }

    private static MessageId max(MessageId a, MessageId b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    void tick() {
        inSync.sessions().forEach(this::maybeStartBackfill);
        inSync.forEachPendingJoin((session, version) -> proposals.proposeJoin(session, log.epoch(), version));
        for (MirrorSession session : inSync.streamingSessions()) {
            maybeProposeJoin(session, true);
            updateCommitHold(session);
        }
        if (isSyncRequested() && isSynchronised()) {
            isSynchronising = false;
        }
    }

    /**
     * Under steady traffic, a mirror that is farther away than all in-sync replicas never reaches the commit point. If it
     * keeps pace, commits wait for it for up to one tick, as they will once it has joined.
     */
    private void updateCommitHold(MirrorSession session) {
        boolean isTrailing = !inSync.isNeeded(session.node())
                && session.isComplete()
                && !isReadyToJoin(session)
                && !isJoinBlocked.test(session);
        boolean keepsPace = isTrailing
                && session.durable.compareTo(session.trailedCommit) >= 0
                && log.committed().compareTo(session.trailedCommit) > 0;
        session.trailedCommit = log.committed();
        session.trailingTicks = keepsPace && !session.isHoldingCommits ? session.trailingTicks + 1 : 0;
        session.isHoldingCommits = session.trailingTicks >= TRAILING_TICKS_BEFORE_HOLD;
    }

    /** Returns whether no mirror lacks messages. A live mirror that has no session yet may still lack some. */
    private boolean isSynchronised() {
        return inSync.placement().liveMirrorCount() <= inSync.sessions().size()
                && inSync.sessions().stream().allMatch(session -> session.isCompared && session.missingIds.isEmpty());
    }

    /** Adds a condition that keeps a synchronised mirror from being added to the in-sync set. */
    void blockJoinsWhile(Predicate<MirrorSession> condition) {
        isJoinBlocked = isJoinBlocked.or(condition);
    }

    /** Proposes to add every fully synchronised mirror to the in-sync set. */
    void proposeJoins() {
        List<MirrorSession> sessions = inSync.streamingSessions();
        for (int i = 0; i < sessions.size(); i++) {
            maybeProposeJoin(sessions.get(i), false);
        }
    }

    private void maybeProposeJoin(MirrorSession session, boolean isTick) {
        ReplicaSet placement = inSync.placement();
        int node = session.node();
        if (placement.isInSync(node) || !placement.isOpened() || inSync.isPendingJoin(node)) {
            return;
        }
        ReplicaSet.Replica replica = placement.replica(node);
        if (replica == null || !replica.isLive() || !isReadyToJoin(session)) {
            return;
        }
        if (replica.isAbandoned() && rules.isEnabled(ProtocolRule.ABANDONED_IS_MERGED)) {
            if (isTick && log.durable().compareTo(session.joinAfter) >= 0) {
                proposals.proposeMergeDone(node, log.epoch(), placement.version());
            }
        } else if (!session.deferredDropIds.isEmpty()) {
            sendDeferredDrops(session);
        } else if (!isJoinBlocked.test(session)) {
            inSync.onJoinProposed(session);
            proposals.proposeJoin(session, log.epoch(), placement.version());
        }
    }

    private void sendDeferredDrops(MirrorSession session) {
        // Since the comparison, a passive queue may have received some of these messages again from the active cluster.
        IdRangeSet ids = session.deferredDropIds.minus(live.filterPresent(session.deferredDropIds));
        // The mirror already had such a message, so it cannot undo the event that restored it.
        session.joinAfter = state.end();
        session.deferredDropIds = new IdRangeSet();
        session.sentControls++;
        output.send(session.node(), new ReplicaMessage.Drop(log.epoch(), session.id, session.sentControls, ids));
    }

    private boolean isReadyToJoin(MirrorSession session) {
        MessageId committed = log.committed();
        boolean isCutCommitted = committed.compareTo(session.joinAfter) >= 0;
        boolean isCaughtUp = session.received.compareTo(max(committed, session.joinAfter)) >= 0;
        boolean isOnDisk =
                session.durable.compareTo(log.durable()) >= 0 && session.durableControls == session.sentControls;
        return session.isStreaming()
                && (session.isComplete() || !rules.isEnabled(ProtocolRule.JOIN_NEEDS_BACKFILL))
                && (isCutCommitted || !rules.isEnabled(ProtocolRule.JOIN_NEEDS_COMMITTED_CUT))
                && (isCaughtUp || !rules.isEnabled(ProtocolRule.JOIN_NEEDS_ALL_RECEIVED))
                && (isOnDisk || !rules.isEnabled(ProtocolRule.JOIN_NEEDS_FSYNC));
    }

    /**
     * Releases the deduplication entries kept since an unclean promotion, once all replicas are in sync. From then on,
     * no replica can bring back a duplicate or a lost message.
     */
    void maybeThaw() {
        DedupeTables dedupe = state.dedupe();
        if ((dedupe.frozenEpoch() == 0 && !dedupe.hasResent())
                || !inSync.placement().isFullyInSync()) {
            return;
        }
        for (ReplicaSet.Replica replica : inSync.placement().replicas()) {
            MirrorSession session = inSync.session(replica.node());
            if (replica.node() != inSync.placement().leader() && (session == null || !session.hasAcked)) {
                return;
            }
        }
        log.appendEvent(new ReplicaRecord.Thaw(log.nextId()));
    }
}
