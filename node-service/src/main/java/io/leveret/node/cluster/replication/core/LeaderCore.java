package io.leveret.node.cluster.replication.core;

import io.leveret.model.definition.MirroringPolicy;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueLog;
import io.leveret.node.cluster.replication.core.ReplicaRecord.Event;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leads one queue in one epoch. It recognises copies of publishes ({@link PublishDeduplicator}), writes the log ({@link
 * LeaderLog}), answers publishes when they are committed, and brings the mirrors up to date ({@link Reconciliation}).
 * See docs/internals/replication.md, "Publish and confirm".
 *
 * <pre>
 * start ──► not opened: appends, but commits nothing ──Open applied──► opened: commits ──higher epoch applied──► over
 *
 * publish ──► duplicate? ──no──► {@link LeaderOutput#accept} ──► append ──► journal, mirrors
 *                │yes                                               │
 *                └──────────────► waits for a point of the log ◄────┘
 * answers of mirrors, durable ──► {@link #advance()} ──► committed ──► answers to origins
 * </pre>
 *
 * Owned by the queue's executor. Call {@link #advance()} once after each batch of inputs. Time comes with {@link
 * #tick}. Bounds: one comparison and one backfill for each mirror at a time; the tail as in {@link ReplicaState}.
 */
public final class LeaderCore implements QueueLog {
    private final int self;
    private final long epoch;
    private final Handover handover;
    private final LeaderLog log;
    private final PublishDeduplicator arrivals;
    private final ReplicaState state;
    private final LeaderOutput output;
    private final MetadataProposals metadata;
    private final ProtocolRules rules;
    private final InSyncSet inSync;
    private final AwaitedJoins awaitedJoins;
    private final Reconciliation mirrors;
    private final PendingConfirms byReceived = new PendingConfirms();
    private final PendingConfirms byDurable = new PendingConfirms();
    private final Map<ChannelKey, OriginChannel> origins = new HashMap<>();
    private final DeadLetterSources sources;
    private final Consumer<Event> onCommitted;

    private LeaderSettings settings;
    /** How many replicas must be in sync for a confirm. */
    private int inSyncNeeded;

    private @Nullable OriginChannel latest;
    private @Nullable MirrorLagDetector lag;
    private boolean isRefusing;
    private boolean isHoldingTransient;

    /**
     * @param state this node's replica, which this core owns while it leads
     * @param placement metadata in which this node leads an epoch that the replica has not led before
     */
    public LeaderCore(
            ReplicaState state,
            ReplicaSet placement,
            LeaderSettings settings,
            LeaderOutput output,
            MetadataProposals metadata) {
        this(state, placement, settings, output, metadata, ProtocolRules.ALL);
    }

    LeaderCore(
            ReplicaState state,
            ReplicaSet placement,
            LeaderSettings settings,
            LeaderOutput output,
            MetadataProposals metadata,
            ProtocolRules rules) {
        this.self = placement.leader();
        this.epoch = placement.epoch();
        this.handover = Handover.of(state, placement);
        this.state = state;
        this.settings = settings;
        this.inSyncNeeded = settings.inSyncMin();
        this.output = output;
        this.metadata = metadata;
        this.rules = rules;
        this.inSync = new InSyncSet(self, placement, rules);
        this.awaitedJoins = new AwaitedJoins(inSync);
        awaitedJoins.update(inSyncNeeded);
        this.log = new LeaderLog(state, inSync, output, rules);
        this.arrivals = new PublishDeduplicator(log, output, handover.orderlySince(), rules);
        this.mirrors = new Reconciliation(log, inSync, settings, output, metadata, rules);
        this.sources = new DeadLetterSources(log, output);
        this.onCommitted = mirrors::committed;
        state.left.placement(placement);
    }

    /** Begins the leadership. Call it first, as soon as {@link LeaderOutput#accept} can take messages. */
    public void start() {
        if (state.end().epoch() >= epoch) {
            throw new IllegalStateException("epoch " + epoch + " was led before: " + state.end());
        }
        ReplicaSet placement = inSync.placement();
        if (handover.isSyncWanted()) {
            mirrors.synchronise(true);
        }
        if (placement.hasAbandoned() && state.dedupe().frozenEpoch() < placement.lossyEpoch()) {
            IdRangeSet duplicates =
                    state.dedupe().duplicates(state.known(), state.queue().live()::contains);
            log.put(new ReplicaRecord.Freeze(log.nextId(), placement.lossyEpoch()));
            if (!duplicates.isEmpty()) {
                log.settleDuplicates(duplicates);
            }
        }
        closeFormerChannels();
        if (!placement.isOpened()) {
            metadata.proposeOpen(epoch);
        }
        advance();
    }

    public long epoch() {
        return epoch;
    }

    /** The last event that every needed replica has received. */
    public MessageId committed() {
        return log.committed();
    }

    /** The last event that every needed replica has on disk. */
    public MessageId durable() {
        return log.durable();
    }

    /** Whether every event is committed and on every needed disk. Then the leadership can be given away. */
    public boolean isQuiet() {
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
            sources.forgetRestores();
        }
        return id;
    }

    // ---- origins

    /** Takes a message of an origin on this node or another. */
    public void received(OriginMessage.ToLeader message) {
        if (message.epoch() != epoch) {
            output.notLeader(message.channel(), message.epoch(), message.session());
        } else if (isRefusing) {
            refuse(message);
        } else if (message instanceof OriginMessage.Publish publish) {
            publish(settings.isQuorum() ? publish.persistent() : publish);
        } else if (message instanceof OriginMessage.Open open) {
            open(open);
        } else if (message instanceof OriginMessage.Settle settle) {
            settle(settle);
        } else if (message instanceof OriginMessage.Close close) {
            close(close);
        } else if (message instanceof OriginMessage.DeadLettersSettled settled) {
            if (channel(settled.channel(), settled.session()) != null) {
                sources.settled(settled);
            }
        }
    }

    /**
     * Refuses a message and ends its session, or a later publish of the session could be accepted before this one. The
     * origin keeps what is unanswered, and tries again.
     */
    public void refuse(OriginMessage.ToLeader message) {
        ChannelKey key = message.channel();
        OriginChannel channel = origins.get(key);
        if (channel != null && channel.session == message.session()) {
            channel.session = OriginChannel.NONE;
        }
        output.notLeader(key, message.epoch(), message.session());
    }

    private void open(OriginMessage.Open open) {
        if (isOfFormerBoot(open.channel())) {
            return;
        }
        if (open.source() != 0) {
            latest = null;
            if (rules.has(ProtocolRule.FORMER_SOURCES_ARE_REFUSED) && !sources.admit(open, origins)) {
                return;
            }
        }
        OriginChannel channel = origins.computeIfAbsent(open.channel(), OriginChannel::new);
        if (open.session() > channel.session) {
            channel.session = open.session();
            channel.lastArrived = 0;
            channel.source = open.source();
            channel.sourceEpoch = open.sourceEpoch();
        }
    }

    private @Nullable OriginChannel channel(ChannelKey key, long session) {
        OriginChannel channel = latest;
        if (channel == null || !channel.key.equals(key)) {
            channel = origins.get(key);
            latest = channel;
        }
        if (!rules.has(ProtocolRule.PUBLISH_NEEDS_SESSION)) {
            channel = origins.computeIfAbsent(key, OriginChannel::new);
            channel.session = session;
        }
        return channel != null && channel.session == session ? channel : null;
    }

    private void publish(OriginMessage.Publish publish) {
        ChannelKey key = publish.channel();
        OriginChannel channel = channel(key, publish.session());
        if (channel == null) {
            refuse(publish);
            return;
        }
        long number = publish.number();
        long before = channel.lastArrived;
        channel.lastArrived = number;
        boolean isPersistent = publish.message().isPersistent() && state.isDurable();
        MessageId point = arrivals.take(publish, channel);
        if (point == null) {
            output.answer(key, number, number, false);
        } else if (isPersistent && rules.has(ProtocolRule.PERSISTENT_WAITS_FOR_DISK)) {
            byDurable.add(point, channel, number, before);
        } else {
            byReceived.add(point, channel, number, before);
        }
    }

    /** Settles the messages that a transaction has acked. */
    private void settle(OriginMessage.Settle settle) {
        OriginChannel channel = channel(settle.channel(), settle.session());
        if (channel == null) {
            refuse(settle);
            return;
        }
        long before = channel.lastArrived;
        channel.lastArrived = settle.number();
        boolean isKnown = mayConfirm(settle.ids());
        output.settle(settle.ids());
        if (!isKnown && rules.has(ProtocolRule.TX_ACKS_OF_UNKNOWN_ARE_REFUSED)) {
            output.answer(channel.key, settle.number(), settle.number(), false);
        } else if (rules.has(ProtocolRule.TX_ACKS_WAIT_FOR_DISK)) {
            byDurable.add(state.end(), channel, settle.number(), before);
        } else {
            output.answer(channel.key, settle.number(), settle.number(), true);
        }
    }

    /**
     * Whether the acks of these messages may be confirmed. A message that was in this leader's log is settled now, or
     * was before. Any other id may belong to a publish that was never committed. Its origin sends the publish again,
     * and the message comes back under another id. The same holds for ids that are known only from another replica or
     * by a later purge.
     */
    private boolean mayConfirm(IdRangeSet ids) {
        boolean[] isSure = {
            ids.minus(state.known()).isEmpty()
                    && ids.intersection(state.dedupe().copies()).isEmpty()
        };
        ids.forEachRun((fromEpoch, fromIndex, toEpoch, toIndex) -> {
            MessageId from =
                    new MessageId(fromEpoch, Math.max(fromIndex, state.ends().of(fromEpoch) + 1));
            MessageId to = new MessageId(toEpoch, toIndex);
            if (from.compareTo(to) <= 0) {
                isSure[0] &= IdRangeSet.range(from, to)
                        .minus(state.liveIds(from, to))
                        .isEmpty();
            }
        });
        return isSure[0];
    }

    private void close(OriginMessage.Close close) {
        OriginChannel channel = channel(close.channel(), close.session());
        if (channel == null) {
            refuse(close);
            return;
        }
        DedupeChannel table = state.dedupe().channel(close.channel());
        if (table != null && !table.isClosed) {
            log.put(new ReplicaRecord.ChannelClosed(log.nextId(), close.channel(), false));
        }
        byReceived.add(state.end(), channel, close.number(), channel.lastArrived);
        channel.lastArrived = close.number();
        origins.remove(channel.key);
        latest = null;
    }

    /** Closes the channels of nodes that have restarted: their publishes are never sent again. */
    private void closeFormerChannels() {
        origins.keySet().removeIf(this::isOfFormerBoot);
        latest = null;
        List<ChannelKey> former = new ArrayList<>();
        state.dedupe().forEachOpen(key -> {
            if (isOfFormerBoot(key)) {
                former.add(key);
            }
        });
        former.forEach(key -> log.put(new ReplicaRecord.ChannelClosed(log.nextId(), key, true)));
    }

    private boolean isOfFormerBoot(ChannelKey key) {
        return inSync.placement().boots().getOrDefault(key.node(), 0L) > key.boot();
    }

    // ---- metadata and time

    /**
     * Takes newer metadata of the queue.
     *
     * @return false if this leadership is over; then the core must not be used any more
     */
    public boolean placement(ReplicaSet next) {
        state.left.placement(next);
        if (next.epoch() > epoch || next.leader() != self) {
            return false;
        }
        boolean hasNewBoots = !next.boots().equals(inSync.placement().boots());
        inSync.placement(next);
        countNeeded();
        if (hasNewBoots) {
            closeFormerChannels();
        }
        return true;
    }

    /** While the vhost has a copy in another cluster, a purge says nothing about unknown ids. */
    public void copiedWhile(BooleanSupplier condition) {
        log.copiedWhile(condition);
    }

    /** Settles a message that no replica can read. A passive cluster sets its copy aside. */
    public void dropCorrupt(MessageId id) {
        log.dropCorrupt(id);
    }

    /** Takes the settings of a changed policy or configuration. */
    public void configure(LeaderSettings next) {
        mirrors.configure(next);
        settings = next;
        countNeeded();
    }

    /**
     * The majority of a quorum queue grows with the cluster, but only as its new replicas come into sync. Otherwise it would
     * refuse publishes while they copy its backlog.
     */
    private void countNeeded() {
        int reached = Math.max(inSyncNeeded, inSync.placement().inSyncCount());
        inSyncNeeded = settings.isQuorum() ? Math.min(settings.inSyncMin(), reached) : settings.inSyncMin();
        awaitedJoins.update(inSyncNeeded);
    }

    /** Proposes what is due, and looks for late mirrors. Call it about ten times within the mirror deadline. */
    public void tick(long nowNanos) {
        ReplicaSet placement = inSync.placement();
        if (!placement.isOpened()) {
            metadata.proposeOpen(epoch);
        }
        long deadline = mirrorDeadlineNanos();
        inSync.sample(nowNanos, state.end(), deadline);
        awaitedJoins.tick(nowNanos, settings.mirrorDeadlineNanos());
        boolean isWaiting = isWaiting();
        for (ReplicaSet.Replica each : placement.replicas()) {
            if (each.node() != self && each.isInSync() && inSync.isLate(each.node(), nowNanos, deadline, isWaiting)) {
                proposeShrink(each.node());
            }
        }
        mirrors.tick();
        mirrors.thaw();
        sources.forgetDeleted();
        advance();
    }

    /** The configured deadline, or longer while a very large message is on its way to a mirror's node. */
    public long mirrorDeadlineNanos() {
        long deadline = settings.mirrorDeadlineNanos();
        for (MirrorSession each : inSync.streams()) {
            deadline = Math.max(deadline, output.backlogNanos(each.node()));
        }
        return deadline;
    }

    /** Proposes that a late mirror leaves the in-sync set, if it is in it. */
    public void proposeShrink(int node) {
        if (node != self && inSync.placement().isInSync(node)) {
            metadata.proposeShrink(node, epoch);
            inSync.shrinkProposed(node);
        }
    }

    /** From now on lagging mirrors are evicted before their deadline. */
    public void evictBy(MirrorEviction eviction) {
        MirrorLagDetector watch = new MirrorLagDetector(inSync, eviction);
        lag = watch;
        mirrors.holdBack(session -> inSync.placement().inSyncCount() >= kept() && watch.isHeldBack(session));
    }

    private int kept() {
        return MirroringPolicy.keptByEviction(settings.inSyncMin());
    }

    /** Whether something waits for a commit, and a mirror could be spared. Then {@link #checkLag} is due. */
    public boolean mayLag() {
        return lag != null && isWaiting() && inSync.placement().inSyncCount() > kept();
    }

    /** Compares the mirrors with each other. Call it every {@link MirrorEviction#checkNanos} while {@link #mayLag}. */
    public void checkLag() {
        if (lag != null && mayLag()) {
            lag.check(new MirrorLagDetector.Progress(state.end(), state.durableEnd()), kept());
        } else if (lag != null) {
            lag.clear();
        }
    }

    private boolean isWaiting() {
        return state.tailEvents() > 0 || !byDurable.isEmpty() || !byReceived.isEmpty();
    }

    /** Whether nothing waits for a commit, a mirror or the metadata, so that a tick has nothing urgent to do. */
    public boolean isIdle() {
        ReplicaSet placement = inSync.placement();
        return placement.isOpened()
                && !isWaiting()
                && inSync.sessions().stream()
                        .allMatch(each -> placement.isInSync(each.node()) && each.durable.equals(state.end()));
    }

    /**
     * Announces a planned move, or takes the announcement back.
     *
     * @param isBegun false: takes it back
     * @param delivered the messages in the queue that were delivered
     * @return the event
     */
    MessageId announceMove(boolean isBegun, IdRangeSet delivered) {
        MessageId id = log.nextId();
        log.put(new ReplicaRecord.MoveAnnounced(
                id, isBegun, handover.orderlySince(), mirrors.isSyncWanted(), delivered));
        return id;
    }

    /** Refuses new publishes, or takes them again. Their origins keep what is refused. */
    public void refusePublishes(boolean isRefusingNow) {
        isRefusing = isRefusingNow;
    }

    /** Holds back the answers that do not wait for the disk, which slows their publishers down. */
    public void holdTransientAnswers(boolean isHolding) {
        isHoldingTransient = isHolding;
    }

    public boolean isRefusing() {
        return isRefusing;
    }

    // ---- mirrors

    /** Takes a message of a mirror. */
    public void received(int node, ReplicaMessage.ToLeader message) {
        if (message.epoch() == epoch) {
            mirrors.received(node, message);
        }
    }

    /** The connection to a mirror ended, and its session with it. */
    public void disconnected(int node) {
        if (rules.has(ProtocolRule.SESSION_ENDS_WITH_CONNECTION)) {
            inSync.close(node);
        }
    }

    /** Ends a session whose mirror leaves too much unanswered. The mirror asks for another one when it has caught up. */
    public void endSession(MirrorSession session) {
        if (inSync.session(session.node()) == session) {
            inSync.close(session.node());
            output.send(session.node(), new ReplicaMessage.Ended(epoch, session.id()));
        }
    }

    /** Takes the result of {@link LeaderOutput#readForBackfill}: the messages that could be read, in any order. */
    public void bodiesRead(MirrorSession session, List<MessageCopy> copies) {
        mirrors.bodiesRead(session, copies);
    }

    /** Withdraws a {@link LeaderOutput#readForBackfill} that had to wait, and chooses its messages again. */
    public void resumeBackfill(MirrorSession session) {
        mirrors.resumeBackfill(session);
    }

    /** sync_queue: sends mirrors the messages that they lack. */
    public void synchronise() {
        if (lag != null) {
            lag.endBackOffs();
        }
        mirrors.synchronise(true);
    }

    /** cancel_sync_queue: stops sending. Mirrors keep the messages that they have got. */
    public void cancelSynchronise() {
        state.left.forget();
        mirrors.synchronise(false);
    }

    /** The mirrors that have a session. */
    public Collection<MirrorSession> sessions() {
        return inSync.sessions();
    }

    /** The mirror's session, or null. */
    public @Nullable MirrorSession session(int node) {
        return inSync.session(node);
    }

    /** Whether a commit waits for the replica on this node. */
    public boolean isNeeded(int node) {
        return inSync.isNeeded(node);
    }

    /** Whether the queue stores every message, whatever its delivery mode. */
    public boolean isQuorum() {
        return settings.isQuorum();
    }

    public ReplicaSet placement() {
        return inSync.placement();
    }

    // ---- commit

    /** Finds out how far the log is committed, and answers the publishes that waited for it. */
    public void advance() {
        ReplicaSet placement = inSync.placement();
        if (placement.epoch() != epoch || (!placement.isOpened() && rules.has(ProtocolRule.COMMIT_NEEDS_OPEN))) {
            return;
        }
        boolean hasAdvanced = log.advance(onCommitted);
        boolean isEnough = placement.inSyncCount() >= inSyncNeeded;
        // A back-off must not cause nacks.
        boolean isJoinAwaited = !isEnough && lag != null && awaitedJoins.canReach(inSyncNeeded);
        if (!isJoinAwaited && (!byReceived.isEmpty() || !byDurable.isEmpty())) {
            if (!isHoldingTransient) {
                byReceived.release(log.committed(), isEnough, output);
            }
            byDurable.release(log.durable(), isEnough, output);
        }
        if (hasAdvanced && !inSync.streams().isEmpty()) {
            output.committed(inSync.streams());
        }
        mirrors.proposeJoins();
    }
}
