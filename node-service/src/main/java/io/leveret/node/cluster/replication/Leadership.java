package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.control.MessageTrace;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.queue.core.LeaderSubscription;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.QueueDeletionListener;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.RecentMessages;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.ChannelKey;
import io.leveret.node.cluster.replication.core.Handover;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.LeaderOutput;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.PlannedMove;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.copy.ChecksumPage;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import io.leveret.node.cluster.replication.flow.MirrorWindows;
import io.leveret.node.runtime.Cancellable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One leadership of one queue on this node. It connects a {@link LeaderDriver} to the journal, the links and the metadata,
 * which begins it and ends it. Owned by the queue's executor.
 */
public final class Leadership implements LeaderOutput, QueueDeletionListener {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final ReplicaComponents replica;
    private final ReplicaContext context;
    private final ReplicaDisk disk;
    private final LeaderCore core;
    private final QueueLeader queue;
    private final RecentMessages arrivals;
    private final RestoreHandler restores;
    private final MirrorWindows windows;
    private final MirrorStreams streams;
    private final BackfillReader backfill;
    private final LeaderDriver served;
    private final AdmissionQueue admission;
    private final QueueDeleter deleter;
    private final AutoDelete autoDelete;
    private final CorruptBodyRepairer lost;
    private final LastCommitTracker commits;

    /** How fast mirrors are synchronised, by node number. Only {@link #status} uses it. */
    private final Map<Integer, SyncRateMeter> paces = new HashMap<>();

    private final CoalescingTimer.Task lateFlush;
    private final CoalescingTimer.Task lagCheck;

    /** Whether this batch has an event that a client may wait for. Nobody waits for an ack, except in a transaction. */
    private boolean isUrgent;

    private @Nullable ConfirmTrace trace;

    private boolean isEnded;
    private boolean isConsumerLost;

    Leadership(ReplicaComponents replica, ReplicaSet placement, QueuePolicy policy) {
        this.replica = replica;
        this.context = replica.context();
        this.disk = replica.disk();
        this.windows = new MirrorWindows(context.unanswered);
        this.streams = new MirrorStreams(replica, windows);
        this.backfill = new BackfillReader(replica);
        ReplicaState state = replica.state();
        MessageId inherited = state.end();
        IdRangeSet beforeStop = context.deliveredAtStop.take(replica.generation(), placement);
        this.core = new LeaderCore(
                state, placement, policy.replication(), this, new LeaderProposals(replica.incarnation(), context));
        core.copiedWhile(
                () -> context.store.image().replication(replica.name().vhost()).isPaired());
        this.commits = new LastCommitTracker(context.clock.nanoTime());
        DeadLetterSink sink = context.deadLetters()
                .sinkOf(
                        replica.name(),
                        new DeadLetterSource(replica.incarnation(), placement.epoch()),
                        replica.executor());
        this.arrivals = new RecentMessages(core, replica.executor());
        this.queue = new QueueLeader(
                new QueueLeader.Dependencies(
                        replica.executor(),
                        context.clock,
                        state.queue(),
                        arrivals,
                        (requests, then) -> disk.read(
                                requests, messages -> replica.executor().run(() -> then.completed(messages))),
                        context.deliveryMemory(),
                        // A delayed message leaves as a dead letter does, but is none.
                        policy.queue().isForDelays() ? sink : context.totals.counting(sink),
                        inherited,
                        beforeStop == null ? Handover.of(state, placement).delivered() : beforeStop,
                        this),
                policy.queue());
        this.restores = new RestoreHandler(core, queue, policy.queue());
        this.lost = new CorruptBodyRepairer(replica, core, this);
        this.served = new LeaderDriver(
                core,
                queue,
                (wanted, read) ->
                        disk.readCopies(wanted, found -> replica.executor().run(() -> read.accept(found))),
                policy.mode(),
                PlannedMove.USUAL,
                () -> context.deliveredAtStop.isNoted(replica.generation()));
        Runnable planBatchEnd = () -> replica.batchEnd().plan();
        this.admission =
                new AdmissionQueue(replica, core, served::received, () -> queue().throttlePublishes(planBatchEnd));
        this.deleter = new QueueDeleter(replica, queue, placement.epoch());
        // Only the first epoch of a queue is open before its leader has started.
        this.autoDelete = new AutoDelete(
                replica.executor(),
                policy.mode(),
                context.settings.autoDeleteGraceNanos(),
                placement.isOpened(),
                deleter);
        this.lateFlush = disk.loop().soon().task(replica.executor().contained(this::flushLate));
        this.lagCheck = disk.loop().lagChecks().task(replica.executor().contained(this::checkLag));
    }

    void start() {
        if (context.eviction != null) {
            core.evictBy(context.eviction);
        }
        restores.start();
        served.start(context.isPaused());
    }

    public long epoch() {
        return core.epoch();
    }

    RecentMessages arrivals() {
        return arrivals;
    }

    /** The queue for its consumers. */
    public QueueLeader queue() {
        return queue;
    }

    LeaderCore core() {
        return core;
    }

    /** Policy, arguments or configuration changed. */
    void configure(QueuePolicy policy) {
        core.configure(policy.replication());
        restores.configure(policy.queue());
        served.configure(policy.mode());
        autoDelete.configure(policy.mode());
    }

    void received(OriginMessage.ToLeader message) {
        admission.add(message);
    }

    AdmissionQueue admission() {
        return admission;
    }

    void restore(RestorePage page, CompletableFuture<RestorePage.Progress> answer) {
        if (served.mode() == QueueMode.SERVING) {
            restores.put(page, answer);
            replica.batchEnd().plan();
        } else {
            answer.completeExceptionally(new QueueUnavailableException(
                    VhostReplicationState.refusal(replica.name().vhost())));
        }
    }

    /** See {@link LeaderDriver#copy}. */
    void copy(QueueCopyRequest call, AtomicLong budget, Consumer<QueueCopyResponse> then) {
        if (call instanceof QueueCopyRequest.SetConsumerStatus mark) {
            autoDelete.consumedThere(mark.isConsumed() && replica.isAutoDelete());
        }
        if (call instanceof QueueCopyRequest.SetConsumerStatus || call instanceof QueueCopyRequest.GetConsumerStatus) {
            then.accept(new QueueCopyResponse.ConsumerStatus(autoDelete.isConsumed()));
            return;
        }
        served.copy(call, budget, context.clock.nanoTime(), then);
        if (call instanceof QueueCopyRequest.Put) {
            replica.batchEnd().plan();
        }
    }

    /** Answers a {@link QueueCopyRequest.Checksum}, on any thread. */
    void checksums(IdRangeSet ids, Executor worker, Consumer<QueueCopyResponse> then) {
        ChecksumPage page = ChecksumPage.choose(core, ids);
        if (page == null) {
            then.accept(new QueueCopyResponse.Refused("its leader is changing"));
            return;
        }
        disk.readCopies(
                page.wanted(),
                read -> replica.executor().run(() -> {
                    if (isEnded || !page.isRead(read, core.state().queue().live())) {
                        then.accept(new QueueCopyResponse.Refused(
                                isEnded ? "its leader is changing" : "a message cannot be read from disk"));
                        return;
                    }
                    try {
                        worker.execute(() -> then.accept(page.answer(replica.incarnation(), read)));
                    } catch (RejectedExecutionException e) {
                        then.accept(new QueueCopyResponse.Refused("its node is busy with other verifications"));
                    }
                }));
    }

    /** Called at the end of each batch: commits, answers origins, and sends the events of the batch to the mirrors. */
    void endOfBatch() {
        admission.endOfBatch();
        served.endOfBatch();
        if (trace != null) {
            trace.look();
        }
        restores.endOfBatch();
        if (isUrgent) {
            isUrgent = false;
            streams.flush(core);
        }
        for (MirrorSession each : windows.full(core)) {
            LOG.debug(
                    "queue {}: the mirror on node {} has too many unacknowledged events", replica.name(), each.node());
            core.endSession(each);
        }
        planLagCheck();
    }

    private void planLagCheck() {
        if (core.mayLag()) {
            lagCheck.plan();
        }
    }

    private void checkLag() {
        if (!isEnded) {
            core.checkLag();
            planLagCheck();
        }
    }

    private void flushLate() {
        if (!isEnded) {
            streams.flushAll(core);
        }
    }

    private static boolean isAck(ReplicaRecord record) {
        return record instanceof ReplicaRecord.Queued queued
                && queued.event() instanceof QueueEvent.Settled settled
                && settled.why() == QueueEvent.Reason.ACKED;
    }

    void tick(long nowNanos) {
        served.tick(nowNanos);
        admission.tick(nowNanos);
        watchCommits(nowNanos);
    }

    /** Whether no time-out runs. */
    boolean isIdle() {
        return core.isIdle() && admission.isEmpty() && !plannedMove().isUnderWay();
    }

    private void watchCommits(long nowNanos) {
        commits.look(nowNanos, core.committed(), core.state().tailEvents() > 0);
    }

    /** The link to another replica has ended. */
    void disconnected(int node) {
        streams.flush(core); // what waits must not count for the next session
        windows.forget(node);
        core.disconnected(node);
    }

    /** Follows the next message. Who asks while a trace runs gets the same one. */
    CompletionStage<MessageTrace> traceNext() {
        if (trace != null) {
            return trace.result();
        }
        ConfirmTrace begun = new ConfirmTrace(core, context);
        Cancellable limit = replica.executor().schedule(begun::end, ConfirmTrace.NANOS_MAX);
        trace = begun;
        return begun.result().whenComplete((result, failure) -> {
            limit.cancel();
            trace = null;
        });
    }

    ReplicationStatus status() {
        List<ReplicationStatus.Mirror> mirrors = new ArrayList<>();
        for (MirrorSession each : core.sessions()) {
            NodeName node = context.numbers().name(each.node());
            if (node != null) {
                mirrors.add(mirror(each, node));
            }
        }
        ReplicaState state = replica.state();
        long now = context.clock.nanoTime();
        watchCommits(now);
        QueuePlacement placement = context.store.cluster().placement(replica.incarnation());
        return new ReplicationStatus(
                context.store.localNode(),
                core.epoch(),
                state.queue().live().count(),
                placement == null || placement.abandoned().isEmpty() ? 0 : state.gaps(),
                state.tailEvents(),
                commits.sinceCommit(now),
                commits.stall(now),
                mirrors);
    }

    private ReplicationStatus.Mirror mirror(MirrorSession session, NodeName node) {
        long missing = session.missingCount();
        LiveMessages live = replica.state().queue().live();
        long bodyBytes = live.bytes() / Math.max(1, live.count());
        long events = session.unansweredEvents(replica.state().end());
        long bytes = windows.unansweredBytes(session);
        if (!session.isSynchronising) {
            paces.remove(session.node());
            return new ReplicationStatus.Mirror(node, missing, false, missing * bodyBytes, 0, events, bytes);
        }
        SyncRateMeter pace = paces.computeIfAbsent(session.node(), key -> new SyncRateMeter());
        long perSecond = pace.look(context.clock.nanoTime(), missing);
        return new ReplicationStatus.Mirror(
                node, missing, true, missing * bodyBytes, perSecond * bodyBytes, events, bytes);
    }

    /** The node has no majority, or has it again. */
    void pause(boolean isPausedNow) {
        served.pause(isPausedNow);
    }

    /** See {@link DeliveredIdsFile}. */
    void endDeliveries() {
        context.deliveredAtStop.note(replica.generation(), epoch(), queue.delivered());
        served.serve();
    }

    PlannedMove plannedMove() {
        return served.plannedMove();
    }

    /** The mirror on that node is broken. This leader is in service, so an empty replica may take its place. */
    void rebuildMirror(NodeName node, long generation) {
        ReplicaSet placement = replica.peers().latest();
        if (placement == null || !placement.isOpened()) {
            return;
        }
        ReplicaSet.Replica mirror = placement.replica(context.numbers().number(node));
        if (mirror != null && mirror.generation() == generation && !mirror.isAbandoned()) {
            context.proposals.rebuild(replica.incarnation(), node, core.epoch(), generation);
        }
    }

    /** The search for messages that the disk has lost. */
    CorruptBodyRepairer lost() {
        return lost;
    }

    void end() {
        isEnded = true;
        admission.close();
        if (trace != null) {
            trace.end();
        }
        autoDelete.cancel();
        deleter.close();
        restores.end();
        lost.close();
        windows.close();
        served.end();
        backfill.close();
    }

    /** The replica is out of service, and no other can lead: consumers are told. */
    void endWithoutSuccessor() {
        admission.close(); // first, because the broken queue may throw, and the windows are shared
        queue.end(Subscriber.CancelReason.QUEUE_UNAVAILABLE);
        end();
    }

    /** Whether this leader has proposed to delete the unused queue, or is about to. */
    public boolean isEnding() {
        return deleter.isDeleting() || autoDelete.isDeciding();
    }

    /**
     * Closes a consumer whose link ended. If its node lives, the consumer soon comes back over the next link, so an
     * auto-delete queue waits for it.
     */
    public void closeLost(LeaderSubscription consumer) {
        autoDelete.onConsumerLost();
        isConsumerLost = true;
        consumer.close();
        isConsumerLost = false;
    }

    /** A client has declared the queue. */
    public void onDeclared() {
        autoDelete.onDeclared();
    }

    /** A consumer is about to leave because its node has no majority. Its client may return. */
    public void onConsumerInterrupted() {
        autoDelete.onConsumerLost();
    }

    @Override
    public void lastConsumerLeft() {
        if (replica.isAutoDelete()) {
            autoDelete.lastConsumerLeft(isConsumerLost);
        }
    }

    @Override
    public void expired() {
        deleter.onExpired();
    }

    // ---- LeaderOutput

    @Override
    public void append(ReplicaRecord record) {
        disk.append(record, !isAck(record));
    }

    @Override
    public void released(LiveMessage entry) {
        disk.released(entry);
    }

    @Override
    public void send(int node, ReplicaMessage message) {
        // Events must not arrive after a message that was sent after them.
        streams.flush(core);
        boolean isNewSession = message instanceof ReplicaMessage.Adopt
                || message instanceof ReplicaMessage.CutBegin
                || message instanceof ReplicaMessage.Survey;
        if (isNewSession) {
            windows.forget(node);
        }
        replica.links().send(node, message);
    }

    @Override
    public void stream(ReplicaRecord.Event event, List<MirrorSession> sessions) {
        // A mirror that comes back may lack more than it can get at once: the rest need not be encoded.
        if (sessions.size() != 1 || !windows.isFull(sessions.get(0))) {
            streams.add(event, disk.head(event), sessions, core);
        }
        if (isAck(event)) {
            lateFlush.plan();
        } else {
            isUrgent = true;
        }
        replica.batchEnd().plan();
    }

    @Override
    public void committed(List<MirrorSession> sessions) {
        streams.committed(sessions);
        lateFlush.plan();
    }

    @Override
    public long backlogNanos(int node) {
        // A mirror that hangs must leave before the publishes that wait for it are nacked.
        return Math.min(context.unanswered.backlogNanos(node), context.settings.publishDeadlineNanos() * 3 / 4);
    }

    @Override
    public void readForBackfill(MirrorSession session, List<LiveMessage> wanted) {
        backfill.read(core, session, wanted);
    }

    @Override
    public @Nullable MessageId accept(Message message, @Nullable PublishId origin, long floor, boolean isResent) {

        if (admission.isShedding()) {
            return null;
        }
        restores.publishing();
        MessageId id = queue.publish(message, origin, floor, isResent);
        if (trace != null && id != null) {
            trace.accepted(id, message);
        }
        return id;
    }

    @Override
    public void settle(IdRangeSet ids) {
        queue.settle(ids);
        isUrgent = true;
        disk.loop().appended();
    }

    @Override
    public boolean isDeleted(long otherIncarnation) {
        ClusterImage image = context.store.cluster();
        return image.placement(otherIncarnation) == null && otherIncarnation <= image.index();
    }

    @Override
    public void merged(MessageId id) {
        context.totals.countMerged();
        queue.merged(id);
    }

    @Override
    public void answer(ChannelKey channel, long from, long to, boolean isConfirmed) {
        replica.toOrigin(new OriginMessage.PublishResult(channel, from, to, isConfirmed));
    }

    @Override
    public void notLeader(ChannelKey channel, long epoch, long session) {
        replica.toOrigin(new OriginMessage.NotLeader(channel, epoch, session));
    }
}
