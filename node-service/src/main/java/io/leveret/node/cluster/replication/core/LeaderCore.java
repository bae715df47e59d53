package io.leveret.node.cluster.replication.core;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueLog;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of the replication protocol, for one queue and epoch. It accepts and confirms publishes
 * ({@link PublisherSessions}), writes the log ({@link LeaderLog}), advances the commit point, and synchronises the
 * mirrors ({@link Reconciliation}). See docs/internals/replication.md, "Publish and confirm".
 *
 * <pre>
 * start ──► not opened ──Open applied──► opened: commits ──higher epoch applied, in any state──► ended
 *                a holder has left the in-sync set │ ▲ Release applied
 *                                                  ▼ │
 *                               held back by {@link HolderRelease}
 *
 * publish ──► duplicate? ──no──► {@link LeaderOutput#accept} ──► append ──► journal, mirrors
 *                │yes                                               │
 *                └──────────────► waits for a log position ◄────────┘
 * mirror acks, fsyncs ──► {@link #advance()} ──► committed ──► confirms to origins
 * </pre>
 *
 * A leader that is not opened, or is held back, appends but commits nothing. It may be held back from its start, and an
 * eligible replica holds back only its confirms.
 *
 * <p>Owned by the queue's executor. Call {@link #advance()} once after each batch of inputs. Time is supplied through
 * {@link #tick}. Memory is limited to one comparison and one backfill per mirror at a time, plus the uncommitted events
 * in {@link ReplicaState}.
 */
public final class LeaderCore implements QueueLog {
    private final int localNode;
    private final long epoch;
    private final Handover handover;
    private final LeaderLog log;
    private final ReplicaState state;
    private final LeaderOutput output;
    private final MetadataProposals proposals;
    private final ProtocolRules rules;
    private final InSyncSet inSync;
    private final AwaitedJoins awaitedJoins;
    private final HolderRelease release;
    private final Reconciliation reconciliation;
    private final PublisherSessions publishers;
    private final DeadLetterSources deadLetterSources;
    private final Consumer<Event> onCommitted;

    private LeaderSettings settings;
    /** Minimum number of in-sync replicas for a confirm. */
    private int requiredInSync;

    private @Nullable MirrorLagDetector lagDetector;
    private boolean isDelayingTransients;

    /** Creates the leader for a new epoch. It takes ownership of {@code state} until the leadership ends. */
    public LeaderCore(
            ReplicaState state,
            ReplicaSet placement,
            LeaderSettings settings,
            LeaderOutput output,
            MetadataProposals proposals) {
        this(state, placement, settings, output, proposals, ProtocolRules.ALL);
    }

    LeaderCore(
            ReplicaState state,
            ReplicaSet placement,
            LeaderSettings settings,
            LeaderOutput output,
            MetadataProposals proposals,
            ProtocolRules rules) {
        this.localNode = placement.leader();
        this.epoch = placement.epoch();
        this.handover = Handover.of(state, placement);
        this.state = state;
        this.settings = settings;
        this.requiredInSync = settings.minInSync();
        this.output = output;
        this.proposals = proposals;
        this.rules = rules;
        this.inSync = new InSyncSet(localNode, placement, rules);
        this.awaitedJoins = new AwaitedJoins(inSync);
        awaitedJoins.update(requiredInSync);
        this.release = new HolderRelease(inSync, proposals, rules);
        this.log = new LeaderLog(state, inSync, output, rules);
        this.reconciliation = new Reconciliation(log, inSync, settings, output, proposals, rules);
        this.deadLetterSources = new DeadLetterSources(log, output);
        this.publishers = new PublisherSessions(log, inSync, deadLetterSources, handover, output, rules);
        this.onCommitted = reconciliation::onCommitted;
        state.autoResyncMirrors.update(placement);
    }

    /** Starts leading. Must be called first, as soon as {@link LeaderOutput#accept} is ready for messages. */
    public void start() {
        if (state.end().epoch() >= epoch) {
            throw new IllegalStateException("epoch " + epoch + " was led before: " + state.end());
        }
        ReplicaSet placement = inSync.placement();
        if (rules.isEnabled(ProtocolRule.KEYS_OF_UNKNOWN_ARE_DISCARDED)) {
            // A restart loses transient messages, and a mirror gets the keys before the messages.
            state.queue().keys().retainIf(state.knownIds()::contains);
        }
        if (handover.isSyncRequested()) {
            reconciliation.setSynchronising(true);
        }
        if (placement.hasAbandoned() && state.dedupe().frozenEpoch() < placement.lossyEpoch()) {
            IdRangeSet duplicates = state.dedupe()
                    .findDuplicates(state::originalId, state.queue().live());
            log.appendEvent(new ReplicaRecord.Freeze(log.nextId(), placement.lossyEpoch()));
            if (!duplicates.isEmpty()) {
                log.settleDuplicates(duplicates);
            }
        }
        publishers.closeStaleChannels();
        if (!placement.isOpened()) {
            proposals.proposeOpen(epoch);
        }
        advance();
    }

    public long epoch() {
        return epoch;
    }

    /** Returns the commit point: the last event that all in-sync and joining replicas have received. */
    public MessageId committed() {
        return log.committed();
    }

    /** Whether a lossy promotion has abandoned replicas that may still be merged back. */
    public boolean isFrozen() {
        return state().dedupe().frozenEpoch() != 0;
    }

    /** Returns the last event that all in-sync and joining replicas have on disk. */
    public MessageId durable() {
        return log.durable();
    }

    /**
     * Returns whether a request other than a publish may be acknowledged, because every replica that may lead has its
     * event on disk. If only eligible replicas stand in the way, proposes to release them.
     */
    public boolean tryAcknowledge(MessageId event) {
        if (event.compareTo(log.durable()) > 0) {
            return false;
        } else if (release.blocksConfirms()) {
            release.releaseEligible();
            return false;
        }
        return true;
    }

    /** Returns whether every event is committed and on disk on all in-sync replicas, as a handover requires. */
    public boolean isQuiescent() {
        return log.committed().equals(state.end()) && log.durable().equals(state.end());
    }

    public ReplicaState state() {
        return state;
    }

    public LeaderLog log() {
        return log;
    }

    ProtocolRules rules() {
        return rules;
    }

    @Override
    public MessageId append(QueueEvent event) {
        MessageId id = log.append(event);
        if (event instanceof QueueEvent.Purged) {
            deadLetterSources.resetRestores();
        }
        return id;
    }

    // ---- publishers

    /** Handles a request from a publishing channel on this or another node. */
    public void onMessage(OriginMessage.ToLeader message) {
        if (message.epoch() != epoch) {
            output.sendNotLeader(message.channel(), message.epoch(), message.session());
        } else if (message instanceof OriginMessage.Publish publish && settings.isQuorum()) {
            publishers.handle(publish.asPersistent());
        } else {
            publishers.handle(message);
        }
    }

    /** See {@link PublisherSessions#refuse}. */
    public void refuse(OriginMessage.ToLeader message) {
        publishers.refuse(message);
    }

    // ---- metadata and time

    /** Applies a newer placement. Returns false if the leadership has ended; this object must then be discarded. */
    public boolean updatePlacement(ReplicaSet newPlacement) {
        state.autoResyncMirrors.update(newPlacement);
        if (newPlacement.epoch() > epoch || newPlacement.leader() != localNode) {
            return false;
        }
        boolean hasNewBoots = !newPlacement.boots().equals(inSync.placement().boots());
        inSync.updatePlacement(newPlacement);
        updateRequiredInSync();
        if (hasNewBoots) {
            publishers.closeStaleChannels();
        }
        return true;
    }

    /** Sets the check for whether another cluster has a copy of the queue. If so, a purge spares unseen messages. */
    public void setReplicatedCheck(BooleanSupplier isReplicated) {
        log.setReplicatedCheck(isReplicated);
    }

    /** Drops a message that is corrupt on every replica. A passive cluster saves its intact copy for the operator. */
    public void dropCorrupt(MessageId id) {
        log.dropCorrupt(id);
    }

    /** Applies new settings after a change of the policy or configuration. */
    public void configure(LeaderSettings newSettings) {
        reconciliation.configure(newSettings);
        settings = newSettings;
        updateRequiredInSync();
    }

    /**
     * Updates the required number of in-sync replicas. A quorum queue's majority only grows as new replicas come into
     * sync, or the queue would reject publishes while they copy its backlog.
     */
    private void updateRequiredInSync() {
        int reachedCount = Math.max(requiredInSync, inSync.placement().inSyncCount());
        requiredInSync = settings.isQuorum() ? Math.min(settings.minInSync(), reachedCount) : settings.minInSync();
        awaitedJoins.update(requiredInSync);
    }

    /** Repeats pending metadata proposals and checks for late mirrors. Call about ten times per mirror ack timeout. */
    public void tick(long nowNanos) {
        ReplicaSet placement = inSync.placement();
        if (!placement.isOpened()) {
            proposals.proposeOpen(epoch);
        }
        long deadline = mirrorDeadlineNanos();
        inSync.sample(nowNanos, state.end(), deadline);
        awaitedJoins.tick(nowNanos, settings.mirrorDeadlineNanos());
        release.tick(nowNanos, settings.mirrorDeadlineNanos());
        boolean hasPendingCommit = hasPendingCommit();
        for (ReplicaSet.Replica replica : placement.replicas()) {
            if (replica.node() != localNode
                    && replica.isInSync()
                    && inSync.isLate(replica.node(), nowNanos, deadline, hasPendingCommit)) {
                proposeShrink(replica.node());
            }
        }
        reconciliation.tick();
        reconciliation.maybeThaw();
        deadLetterSources.removeDeletedSources();
        advance();
    }

    /** Returns the mirror ack timeout, which is extended while a very large message is in transit to a mirror. */
    public long mirrorDeadlineNanos() {
        long deadline = settings.mirrorDeadlineNanos();
        for (MirrorSession session : inSync.streamingSessions()) {
            deadline = Math.max(deadline, output.backlogNanos(session.node()));
        }
        return deadline;
    }

    /** Proposes to remove a late mirror from the in-sync set, if it is still in it. */
    public void proposeShrink(int node) {
        if (node != localNode && inSync.placement().isInSync(node)) {
            proposals.proposeShrink(node, epoch);
            inSync.onShrinkProposed(node);
        }
    }

    /** Enables removing lagging mirrors from the in-sync set before their ack timeout expires. */
    public void enableEviction(MirrorEviction eviction) {
        MirrorLagDetector detector = new MirrorLagDetector(inSync, eviction);
        lagDetector = detector;
        reconciliation.blockJoinsWhile(
                session -> inSync.placement().inSyncCount() >= minAfterEviction() && detector.isInBackoff(session));
    }

    /** Keeps all mirrors from being added to the in-sync set while the condition holds. */
    public void blockJoinsWhile(BooleanSupplier condition) {
        reconciliation.blockJoinsWhile(session -> condition.getAsBoolean());
    }

    private int minAfterEviction() {
        return MirroringPolicy.keptByEviction(settings.minInSync());
    }

    /** Returns whether {@link #checkLag} is needed: a commit is pending, and a mirror could be evicted. */
    public boolean needsLagCheck() {
        return lagDetector != null && hasPendingCommit() && inSync.placement().inSyncCount() > minAfterEviction();
    }

    /** Checks mirrors for lag. Call every {@link MirrorEviction#checkIntervalNanos} while {@link #needsLagCheck}. */
    public void checkLag() {
        if (lagDetector != null && needsLagCheck()) {
            lagDetector.check(new MirrorLagDetector.Progress(state.end(), state.durableEnd()), minAfterEviction());
        } else if (lagDetector != null) {
            lagDetector.clear();
        }
    }

    private boolean hasPendingCommit() {
        return state.tailSize() > 0 || publishers.hasPendingConfirms();
    }

    /** Returns whether nothing is waiting for a commit, a mirror or the metadata, so that ticks are not urgent. */
    public boolean isIdle() {
        ReplicaSet placement = inSync.placement();
        return placement.isOpened()
                && !hasPendingCommit()
                && !release.isPending()
                && inSync.sessions().stream()
                        .allMatch(session -> placement.isInSync(session.node()) && session.durable.equals(state.end()));
    }

    /** Announces a planned move, or cancels it if {@code isStart} is false. Returns the event's id. */
    MessageId announceMove(boolean isStart, IdRangeSet delivered) {
        MessageId id = log.nextId();
        log.appendEvent(new ReplicaRecord.MoveAnnounced(
                id, isStart, handover.plannedSinceEpoch(), reconciliation.isSyncRequested(), delivered));
        return id;
    }

    /** Delays the confirms that do not wait for an fsync, in order to throttle their publishers. */
    public void setDelayTransientConfirms(boolean delay) {
        isDelayingTransients = delay;
    }

    public boolean isDelayingTransients() {
        return isDelayingTransients;
    }

    // ---- mirrors

    public void onMessage(int node, ReplicaMessage.ToLeader message) {
        if (message.epoch() == epoch) {
            reconciliation.onMessage(node, message);
        }
    }

    /** Closes a mirror's session when its link closes. */
    public void onDisconnected(int node) {
        if (rules.isEnabled(ProtocolRule.SESSION_ENDS_WITH_CONNECTION)) {
            inSync.close(node);
        }
    }

    /** Ends the session of a mirror with too many unacked events. The mirror reconnects once it has caught up. */
    public void endSession(MirrorSession session) {
        if (inSync.session(session.node()) == session) {
            inSync.close(session.node());
            output.send(session.node(), new ReplicaMessage.Ended(epoch, session.id()));
        }
    }

    /** Called with the result of {@link LeaderOutput#readForBackfill}: the readable messages, in any order. */
    public void onBodiesRead(MirrorSession session, List<MessageCopy> copies) {
        reconciliation.onBodiesRead(session, copies);
    }

    /** Restarts a backfill read that had to wait, with a fresh selection of the messages that the mirror lacks. */
    public void resumeBackfill(MirrorSession session) {
        reconciliation.resumeBackfill(session);
    }

    /** Implements sync_queue: starts sending mirrors the messages that they lack. */
    public void synchronise() {
        if (lagDetector != null) {
            lagDetector.endBackoffs();
        }
        reconciliation.setSynchronising(true);
    }

    /** Implements cancel_sync_queue. Mirrors keep the messages that they have already received. */
    public void cancelSynchronise() {
        state.autoResyncMirrors.clear();
        reconciliation.setSynchronising(false);
    }

    public Collection<MirrorSession> sessions() {
        return inSync.sessions();
    }

    public @Nullable MirrorSession session(int node) {
        return inSync.session(node);
    }

    /** Returns whether a commit waits for the replica on the given node. */
    public boolean isNeeded(int node) {
        return inSync.isNeeded(node);
    }

    /** Returns whether this is a quorum queue, which persists every message regardless of its delivery mode. */
    public boolean isQuorum() {
        return settings.isQuorum();
    }

    public ReplicaSet placement() {
        return inSync.placement();
    }

    // ---- commit

    /** Advances the commit point, and responds to the publishes that were waiting for it. */
    public void advance() {
        ReplicaSet placement = inSync.placement();
        if (placement.epoch() != epoch) {
            return;
        }
        boolean hasEnoughInSync = placement.inSyncCount() >= requiredInSync;
        release.proposeIfNeeded(!isQuiescent(), publishers.hasPendingConfirms(), hasEnoughInSync || !isQuorum());
        if (!placement.isOpened() && rules.isEnabled(ProtocolRule.COMMIT_NEEDS_OPEN)) {
            return;
        }
        boolean hasAdvanced = !release.blocksCommits() && log.advance(onCommitted);
        // Too few replicas are in sync. If an evicted mirror may rejoin soon, wait for it instead of nacking.
        boolean isJoinAwaited = !hasEnoughInSync && lagDetector != null && awaitedJoins.canReach(requiredInSync);
        boolean isReleaseAwaited = hasEnoughInSync && release.blocksConfirms();
        if (!isJoinAwaited && !isReleaseAwaited && publishers.hasPendingConfirms()) {
            publishers.completeCommitted(hasEnoughInSync, isDelayingTransients);
        }
        if (hasAdvanced && !inSync.streamingSessions().isEmpty()) {
            output.onCommitted(inSync.streamingSessions());
        }
        reconciliation.proposeJoins();
    }
}
