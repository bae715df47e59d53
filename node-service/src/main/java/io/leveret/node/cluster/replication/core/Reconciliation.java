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
 * Brings the mirrors of a leader up to date. It adopts members, cuts and compares all other replicas, backfills what
 * they lack, and proposes that they join the in-sync set. An abandoned replica is merged first ({@link MergeBack}). See
 * docs/internals/replication.md, "Adopt and truncate" and "Cut, compare, backfill and join". The stages are those of
 * {@link MirrorSession}.
 *
 * <p>Owned by the queue's executor. Bounds: for each mirror one range of at most {@link ReplicaDiff#RUNS_MAX} runs, {@link
 * #BACKFILLS_MAX} backfills at a time, and the ids of the messages that it lacks.
 */
final class Reconciliation {

    /** The most unanswered backfills of a mirror: one travels while the mirror writes the other. */
    private static final int BACKFILLS_MAX = 2;

    private final LeaderLog log;
    private final ReplicaState state;
    private final LiveMessages live;
    private final InSyncSet inSync;
    private final LeaderOutput output;
    private final ProtocolRules rules;
    private final MetadataProposals metadata;
    private final MergeBack mergeBack;
    private LeaderSettings settings;
    private Predicate<MirrorSession> isHeldBack = session -> false;
    /** Whether mirrors get the messages that they lack: always with ha-sync-mode automatic, else after sync_queue. */
    private boolean isSynchronising;

    Reconciliation(
            LeaderLog log,
            InSyncSet inSync,
            LeaderSettings settings,
            LeaderOutput output,
            MetadataProposals metadata,
            ProtocolRules rules) {
        this.log = log;
        this.state = log.state();
        this.live = state.queue().live();
        this.inSync = inSync;
        this.settings = settings;
        this.output = output;
        this.metadata = metadata;
        this.mergeBack = new MergeBack(log, output, rules);
        this.rules = rules;
        this.isSynchronising = settings.isSyncAutomatic();
    }

    /** Whether sync_queue was asked for and is not done. */
    boolean isSyncWanted() {
        return isSynchronising && !settings.isSyncAutomatic();
    }

    void received(int node, ReplicaMessage.ToLeader message) {
        if (message instanceof ReplicaMessage.Hello hello) {
            hello(node, hello);
            return;
        }
        MirrorSession session = inSync.session(node);
        if (session == null) {
            return;
        }
        if (!session.id.equals(message.session()) && rules.has(ProtocolRule.SESSION_NEEDS_BOOT_AND_GENERATION)) {
            return;
        }
        if (message instanceof ReplicaMessage.ReplicationAck answer) {
            answered(session, answer);
        } else if (message instanceof ReplicaMessage.Held held) {
            if (session.stage != Stage.MERGING) {
                compare(session, held);
            } else if (mergeBack.survey(session, held)) {
                beginCut(session);
            }
        } else if (message instanceof ReplicaMessage.MergeResponse brought && session.stage == Stage.MERGING) {
            if (mergeBack.merge(session, brought)) {
                beginCut(session);
            }
        }
    }

    // ---- hello

    private void hello(int node, ReplicaMessage.Hello hello) {
        SessionId id = hello.session();
        ReplicaSet.Replica recorded = inSync.placement().replica(node);
        if (recorded == null) {
            return;
        }
        boolean isRecorded = recorded.boot() == id.boot() && recorded.generation() == id.generation();
        if (!isRecorded && rules.has(ProtocolRule.SESSION_NEEDS_BOOT_AND_GENERATION)) {
            return;
        }
        MirrorSession former = inSync.session(node);
        if (former != null && former.id.boot() == id.boot() && former.id.hello() >= id.hello()) {
            return;
        }
        if (inSync.isAdopted(node)) {
            adopt(new MirrorSession(node, id, Stage.ADOPTED), hello);
        } else if (recorded.isAbandoned() && rules.has(ProtocolRule.ABANDONED_IS_MERGED)) {
            MirrorSession session = new MirrorSession(node, id, Stage.MERGING);
            session.limit = limit();
            inSync.open(session);
            output.send(node, new ReplicaMessage.Survey(log.epoch(), id, session.limit));
        } else {
            MirrorSession session = new MirrorSession(node, id, Stage.CUT);
            inSync.open(session);
            beginCut(session);
        }
    }

    /** The last id to be compared with a mirror. It gets every later event from this leader. */
    private MessageId limit() {
        MessageId end = state.end();
        return end.epoch() == log.epoch() ? end : new MessageId(log.epoch(), 0);
    }

    private void adopt(MirrorSession session, ReplicaMessage.Hello hello) {
        MessageId point = sharedPoint(hello);
        if (rules.has(ProtocolRule.MEMBER_IS_TRUNCATED)
                && (!state.ends().has(hello.baseEnd()) || point.compareTo(state.baseEnd()) < 0)) {
            throw new IllegalStateException("member " + session.node() + " shares events up to " + point + " and holds "
                    + hello.baseEnd() + " as committed; the leader's base ends at " + state.baseEnd());
        }
        session.received = point.compareTo(state.end()) < 0 ? point : state.end();
        session.isCompared = true;
        inSync.open(session);
        output.send(session.node(), new ReplicaMessage.Adopt(log.epoch(), session.id, point, log.committed()));
        List<MirrorSession> alone = List.of(session);
        state.forEachAfter(point, event -> output.stream(event, alone));
    }

    /** The mirror's last event that this leader has. */
    private MessageId sharedPoint(ReplicaMessage.Hello hello) {
        MessageId[] point = {hello.baseEnd()};
        if (!rules.has(ProtocolRule.MEMBER_IS_TRUNCATED)) {
            return hello.ends().last();
        }
        hello.tail().forEachRun((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            long shared = Math.min(toIndex, state.ends().of(fromEpoch));
            if (shared >= fromIndex) {
                point[0] = new MessageId(fromEpoch, shared);
            }
        });
        return point[0];
    }

    private void beginCut(MirrorSession session) {
        session.stage = Stage.CUT;
        isSynchronising |= settings.isSyncAutomatic();
        session.joinAfter = state.end();
        session.limit = limit();
        inSync.restream();
        output.send(
                session.node(),
                new ReplicaMessage.CutBegin(
                        log.epoch(),
                        session.id,
                        state.end(),
                        log.committed(),
                        state.ends().copy(),
                        state.dedupeForCut(),
                        state.transientDuplicates().copy()));
    }

    // ---- comparison

    private void compare(MirrorSession session, ReplicaMessage.Held held) {
        ReplicaDiff compared = ReplicaDiff.of(state, held.from(), held.to(), held.live());
        IdRangeSet missing = compared.missing();
        IdRangeSet drop = compared.drop();
        IdRangeSet known = compared.known();
        if (rules.has(ProtocolRule.MISSING_IS_NOT_KNOWN)) {
            known.removeAll(missing);
        }
        session.missing.addAll(missing);
        session.isCompared = compared.to().compareTo(session.limit) >= 0;
        if (rules.has(ProtocolRule.JOIN_NEEDS_COMMITTED_COMPARISON)) {
            session.joinAfter = state.end();
        }
        if (isAbandoned(session.node())) {
            session.laterDrop.addAll(drop);
            drop = new IdRangeSet();
        }
        session.controls++;
        output.send(
                session.node(),
                new ReplicaMessage.Compared(
                        log.epoch(), session.id, session.controls, held.from(), compared.to(), drop, known));
        pump(session);
    }

    private boolean isAbandoned(int node) {
        ReplicaSet.Replica recorded = inSync.placement().replica(node);
        return recorded != null && recorded.isAbandoned();
    }

    // ---- backfill

    /** Has the next missing messages read for a backfill, if the mirror may get one. */
    private void pump(MirrorSession session) {
        boolean isWanted = isSynchronising || state.left.has(session.node());
        session.isSynchronising =
                isWanted && session.stage == Stage.CUT && !(session.isCompared && session.missing.isEmpty());
        if (!isWanted
                || session.stage != Stage.CUT
                || !session.isCompared
                || session.isReading
                || session.controls - session.answeredControls >= BACKFILLS_MAX) {
            return;
        }
        List<LiveMessage> wanted =
                BackfillSelector.next(live, session.missing, settings.syncBatchMessages(), settings.syncBatchBytes());
        if (!wanted.isEmpty()) {
            session.isReading = true;
            output.readForBackfill(session, wanted);
        }
    }

    void resumeBackfill(MirrorSession session) {
        session.isReading = false;
        if (inSync.session(session.node()) == session) {
            pump(session);
        }
    }

    void bodiesRead(MirrorSession session, List<MessageCopy> copies) {
        session.isReading = false;
        if (inSync.session(session.node()) != session) {
            return;
        }
        List<MessageCopy> sent = new ArrayList<>(copies.size());
        for (MessageCopy each : copies) {
            if (live.contains(each.id()) && session.missing.contains(each.id())) {
                session.missing.remove(each.id());
                sent.add(each);
            }
        }
        if (!sent.isEmpty()) {
            session.controls++;
            output.send(session.node(), new ReplicaMessage.Backfill(log.epoch(), session.id, session.controls, sent));
        }
    }

    void synchronise(boolean isWanted) {
        isSynchronising = isWanted;
        inSync.sessions().forEach(this::pump);
    }

    /** Policy or configuration changed. Another sync mode also decides about mirrors that are being synchronised. */
    void configure(LeaderSettings next) {
        if (next.isSyncAutomatic() != settings.isSyncAutomatic()) {
            isSynchronising = next.isSyncAutomatic();
        }
        settings = next;
    }

    /** An event is committed. No mirror lacks the messages any more that it settled. */
    void committed(ReplicaRecord.Event event) {
        for (MirrorSession session : inSync.streams()) {
            if (session.missing.isEmpty()) {
                continue;
            }
            if (event instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Settled settled) {
                session.missing.removeAll(settled.ids());
            } else if (event instanceof ReplicaRecord.Purged purged) {
                session.missing.removeAll(purged.event().ids());
            }
        }
    }

    // ---- answers and joins

    private void answered(MirrorSession session, ReplicaMessage.ReplicationAck answer) {
        session.hasAnswered = true;
        MessageId end = state.end();
        session.received = later(session.received, answer.received().min(end));
        session.durable = later(session.durable, answer.durable().min(end));
        session.answeredControls = Math.max(session.answeredControls, answer.controls());
        session.durableControls = Math.max(session.durableControls, answer.durableControls());
        pump(session);
    }

    private static MessageId later(MessageId a, MessageId b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    void tick() {
        inSync.sessions().forEach(this::pump);
        inSync.forEachPendingJoin((session, version) -> metadata.proposeJoin(session, log.epoch(), version));
        for (MirrorSession each : inSync.streams()) {
            propose(each, true);
        }
        if (isSyncWanted() && isSynchronised()) {
            isSynchronising = false;
        }
    }

    /**
     * Whether no mirror lacks anything. A live mirror without a session, as at the beginning of an epoch, may lack
     * something.
     */
    private boolean isSynchronised() {
        return inSync.placement().liveMirrors() <= inSync.sessions().size()
                && inSync.sessions().stream().allMatch(each -> each.isCompared && each.missing.isEmpty());
    }

    /** A complete mirror does not join while this holds. */
    void holdBack(Predicate<MirrorSession> condition) {
        isHeldBack = condition;
    }

    /** Proposes the join of every mirror that is complete. */
    void proposeJoins() {
        List<MirrorSession> streams = inSync.streams();
        for (int at = 0; at < streams.size(); at++) {
            propose(streams.get(at), false);
        }
    }

    private void propose(MirrorSession session, boolean isTick) {
        ReplicaSet placement = inSync.placement();
        int node = session.node();
        if (placement.isInSync(node) || !placement.isOpened() || inSync.isPendingJoin(node)) {
            return;
        }
        ReplicaSet.Replica recorded = placement.replica(node);
        if (recorded == null || !recorded.isLive() || !isReady(session)) {
            return;
        }
        if (recorded.isAbandoned() && rules.has(ProtocolRule.ABANDONED_IS_MERGED)) {
            if (isTick && log.durable().compareTo(session.joinAfter) >= 0) {
                metadata.proposeMergeDone(node, log.epoch(), placement.version());
            }
        } else if (!session.laterDrop.isEmpty()) {
            session.controls++;
            output.send(node, new ReplicaMessage.Drop(log.epoch(), session.id, session.controls, session.laterDrop));
            session.laterDrop = new IdRangeSet();
        } else if (!isHeldBack.test(session)) {
            inSync.joinProposed(session);
            metadata.proposeJoin(session, log.epoch(), placement.version());
        }
    }

    private boolean isReady(MirrorSession session) {
        MessageId committed = log.committed();
        boolean isCutCommitted = committed.compareTo(session.joinAfter) >= 0;
        boolean isCaughtUp = session.received.compareTo(later(committed, session.joinAfter)) >= 0;
        boolean isOnDisk = session.durable.compareTo(log.durable()) >= 0 && session.durableControls == session.controls;
        return session.isStreaming()
                && (session.isComplete() || !rules.has(ProtocolRule.JOIN_NEEDS_BACKFILL))
                && (isCutCommitted || !rules.has(ProtocolRule.JOIN_NEEDS_COMMITTED_CUT))
                && (isCaughtUp || !rules.has(ProtocolRule.JOIN_NEEDS_ALL_RECEIVED))
                && (isOnDisk || !rules.has(ProtocolRule.JOIN_NEEDS_FSYNC));
    }

    /**
     * Ends the freeze when every replica is in sync with this leader. Then no replica can bring a duplicate or a lost
     * message any more.
     */
    void thaw() {
        DedupeTables dedupe = state.dedupe();
        if ((dedupe.frozenEpoch() == 0 && !dedupe.hasResent())
                || !inSync.placement().isWhole()) {
            return;
        }
        for (ReplicaSet.Replica each : inSync.placement().replicas()) {
            MirrorSession session = inSync.session(each.node());
            if (each.node() != inSync.placement().leader() && (session == null || !session.hasAnswered)) {
                return;
            }
        }
        log.put(new ReplicaRecord.Thaw(log.nextId()));
    }
}
