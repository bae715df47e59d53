package io.leveret.node.cluster.replication.leader;

import io.leveret.model.NodeName;
import io.leveret.model.control.MessageTrace;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DeadLetterSource;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.core.DeadLetterSink;
import io.leveret.node.broker.queue.core.Inheritance;
import io.leveret.node.broker.queue.core.LeaderDependencies;
import io.leveret.node.broker.queue.core.LeaderSubscription;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueDeletionListener;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.RecentMessages;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.replication.context.BackfillReader;
import io.leveret.node.cluster.replication.context.QueuePolicy;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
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
import io.leveret.node.cluster.replication.storage.CoalescingTimer;
import io.leveret.node.cluster.replication.storage.ReplicaDisk;
import io.leveret.node.runtime.Cancellable;
import java.util.List;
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
 * The leader role of a local replica during one epoch. Connects a {@link LeaderDriver} to the journal, the peer links
 * and the cluster metadata. Created and closed when the queue's leader changes. Owned by the queue's executor.
 */
public final class Leadership implements LeaderOutput, QueueDeletionListener {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final ReplicaComponents replica;
    private final ReplicaContext context;
    private final ReplicaDisk disk;
    private final LeaderCore core;
    private final QueueLeader queue;
    private final boolean isPlanned;
    private final long incompleteEpoch;
    private final RecentMessages recentMessages;
    private final RestoreHandler restoreHandler;
    private final MirrorWindows windows;
    private final MirrorStreams streams;
    private final FlushScheduler flushScheduler;
    private final BackfillReader backfillReader;
    private final LeaderDriver driver;
    private final ServingState serving;
    private final AdmissionQueue admission;
    private final QueueDeleter deleter;
    private final ConditionalDeleter conditionalDeleter;
    private final AutoDelete autoDelete;
    private final CorruptBodyRepairer bodyRepairer;
    private final ReplicationStatusReporter statusReporter;

    private final CoalescingTimer.Task lagCheck;

    private @Nullable ConfirmTrace trace;
    private @Nullable CompactedQueue compacted;

    private boolean isConsumerLost;

    public Leadership(ReplicaComponents replica, ReplicaSet placement, QueuePolicy policy) {
        this.replica = replica;
        this.context = replica.context();
        this.disk = replica.disk();
        this.windows = new MirrorWindows(context.peerBacklog);
        this.streams = new MirrorStreams(replica, windows);
        this.backfillReader = new BackfillReader(replica);
        ReplicaState state = replica.state();
        this.incompleteEpoch = context.recoveredPromotions.takeIncompleteEpoch(placement);
        Inheritance inheritance = inherit(placement);
        this.isPlanned = inheritance.isPlanned();
        LeaderProposals proposals = new LeaderProposals(replica.incarnation(), replica.executor(), context);
        this.core = new LeaderCore(state, placement, policy.replication(), this, proposals);
        core.setReplicatedCheck(
                () -> context.store.image().replication(replica.name().vhost()).isPaired());
        this.statusReporter = new ReplicationStatusReporter(replica, core, windows);
        this.recentMessages = new RecentMessages(core, replica.executor());
        this.driver = new LeaderDriver(
                core,
                servingState -> new QueueLeader(dependencies(servingState, placement, inheritance), policy.queue()),
                (entries, onRead) ->
                        disk.readCopies(entries, copies -> replica.executor().run(() -> onRead.accept(copies))),
                PlannedMove.DEFAULT_TIMEOUTS);
        this.queue = driver.queue();
        this.serving = driver.serving();
        queue.ledger().attach(context.outcomes.newRecorder(replica.name()), placement.isOpened());
        this.restoreHandler = new RestoreHandler(core, queue, policy.queue());
        this.bodyRepairer = new CorruptBodyRepairer(replica, core, this);
        // A refused publish is nacked immediately, so delayed confirms would not throttle its publisher.
        this.admission = new AdmissionQueue(
                replica,
                core,
                serving,
                this::handleOriginMessage,
                () -> core().isDelayingTransients() && queue().storesRefusedPublishes());
        this.deleter = new QueueDeleter(replica, driver, placement.epoch());
        this.conditionalDeleter = new ConditionalDeleter(replica, core, driver);
        // The metadata marks an epoch as opened before its leader starts only for a newly declared queue.
        this.autoDelete = new AutoDelete(
                replica.executor(), serving, context.settings.autoDeleteGraceNanos(), placement.isOpened(), deleter);
        this.flushScheduler = new FlushScheduler(replica, streams, core);
        this.lagCheck = disk.loop().lagCheckTimer().newTask(replica.executor().withErrorHandling(this::checkLag));
    }

    private LeaderDependencies dependencies(ServingState servingState, ReplicaSet placement, Inheritance inheritance) {
        return new LeaderDependencies(
                replica.executor(),
                context.clock,
                context.settings.limits(),
                replica.state().queue(),
                servingState,
                this::appendToLog,
                (requests, callback) ->
                        disk.read(requests, messages -> replica.executor().run(() -> callback.onRead(messages))),
                context.deliveryMemory(),
                createDeadLetterSink(placement),
                context.keyMemory,
                inheritance,
                this);
    }

    private DeadLetterSink createDeadLetterSink(ReplicaSet placement) {
        DeadLetterSource source = new DeadLetterSource(replica.incarnation(), placement.epoch());
        DeadLetterSink sink = context.deadLetterSinkFactory().create(replica.name(), source, replica.executor());
        // Delayed messages and wills leave through the dead-letter sink, but must not be counted as dead letters.
        return QueueKind.of(replica.name()).isInternal() ? sink : context.totals.withCounters(sink);
    }

    private Inheritance inherit(ReplicaSet placement) {
        Inheritance inheritance =
                Handover.of(replica.state(), placement).toInheritance(replica.state(), incompleteEpoch);
        IdRangeSet recordedIds = context.deliveredIdsFile.takeDelivered(replica.generation(), placement);
        return recordedIds == null ? inheritance : inheritance.withDelivered(recordedIds);
    }

    /** @param previousLeader the node that this replica has mirrored, or {@link ReplicaSet#NO_NODE} */
    public void start(QueuePolicy policy, int previousLeader) {
        if (context.eviction != null) {
            core.enableEviction(context.eviction);
        }
        restoreHandler.start();
        conditionalDeleter.start();
        configureQueue(policy);
        serving.set(Reason.NO_MAJORITY, context.isMajorityLost());
        serving.set(Reason.SHUTDOWN, context.deliveredIdsFile.isRecorded(replica.generation()));
        driver.start(policy.duplicates());
        queue.setReplicatingDeadLetters(policy.replicatesDeadLetters());
        // An epoch that is already open belongs to a new queue, which has had no consumers.
        if (!core.placement().isOpened() && queue.beginClaimWait()) {
            context.origins().claims()
                    .whenClaimed(replica.incarnation(), epoch(), isPlanned ? ReplicaSet.NO_NODE : previousLeader)
                    .thenRunAsync(queue::endClaimWait, replica.executor());
        }
    }

    /** Runs a consumer's request whose effect is checked at the end of the batch. */
    public void runInBatch(Runnable request) {
        request.run();
        replica.endOfBatchTask().schedule();
    }

    private MessageId appendToLog(QueueEvent event) {
        if (event instanceof QueueEvent.Reserved || event instanceof QueueEvent.Unreserved) {
            // Without a journal and mirrors, nothing else would commit it.
            replica.endOfBatchTask().schedule();
        }
        MessageId id = recentMessages.append(event);
        if (compacted != null && event instanceof QueueEvent.Published published) {
            compacted.onAppended(id, published.message());
        }
        return id;
    }

    /** Returns null unless the queue is compacted, and its vhost is active. */
    public @Nullable CompactedQueue compacted() {
        return compacted;
    }

    public long epoch() {
        return core.epoch();
    }

    public RecentMessages recentMessages() {
        return recentMessages;
    }

    /** Returns the queue that consumers subscribe to. */
    public QueueLeader queue() {
        return queue;
    }

    public LeaderCore core() {
        return core;
    }

    public ServingState serving() {
        return serving;
    }

    /** See {@link LeaderCore#updatePlacement}. */
    public boolean updatePlacement(ReplicaSet placement) {
        return driver.updatePlacement(placement);
    }

    /** Applies a change of the policy, arguments or configuration. */
    public void configure(QueuePolicy policy) {
        core.configure(policy.replication());
        restoreHandler.configure(policy.queue());
        queue.configure(policy.duplicates());
        queue.setReplicatingDeadLetters(policy.replicatesDeadLetters());
        configureQueue(policy);
    }

    private void configureQueue(QueuePolicy policy) {
        driver.configure(policy.mode());
        serving.set(Reason.PAUSED, policy.isPaused());
        queue.setRecordingAge(policy.recordsAge());
        if (policy.mode() == QueueMode.PASSIVE) {
            queue.ledger().markAsCopy();
        }
        setCompacting(policy.mode() != QueueMode.PASSIVE
                && QueueKind.of(replica.name()).isCompacted());
    }

    private void setCompacting(boolean isEnabled) {
        if (isEnabled && compacted == null) {
            compacted = new CompactedQueue(replica, core, driver, this);
        } else if (!isEnabled && compacted != null) {
            compacted.close();
            compacted = null;
        }
    }

    public void onOriginMessage(OriginMessage.ToLeader message) {
        admission.add(message);
    }

    private void handleOriginMessage(OriginMessage.ToLeader message) {
        if (compacted != null && message instanceof OriginMessage.Publish next && compacted.mustDefer(next.message())) {
            core.refuse(message);
            return;
        }
        if (message instanceof OriginMessage.Publish publish && publish.mayLinger()) {
            flushScheduler.setLingering(true);
            disk.loop().onLingeringPublish();
        }
        driver.onOriginMessage(message);
        flushScheduler.setLingering(false);
    }

    public AdmissionQueue admissionQueue() {
        return admission;
    }

    public void restore(RestorePage page, CompletableFuture<RestorePage.Progress> future) {
        if (serving.allows(Operation.RESTORE) && (compacted == null || compacted.isServing())) {
            restoreHandler.put(page, compacted, future);
            replica.endOfBatchTask().schedule();
            return;
        }
        String cause = "its leader is moving, or has no majority of the cluster";
        if (serving.has(Reason.FENCED)) {
            cause = "the queue is being deleted";
        } else if (serving.has(Reason.PASSIVE) || serving.has(Reason.SWITCHOVER)) {
            cause = VhostReplicationState.passiveMessage(replica.name().vhost());
        }
        future.completeExceptionally(new QueueUnavailableException(cause));
    }

    /** See {@link LeaderDriver#handleCopyRequest}. */
    public void handleCopyRequest(QueueCopyRequest request, AtomicLong budget, Consumer<QueueCopyResponse> callback) {
        if (request instanceof QueueCopyRequest.SetConsumerStatus update) {
            autoDelete.setInUseRemotely(update.isInUse() && replica.isAutoDelete());
        }
        if (request instanceof QueueCopyRequest.SetConsumerStatus
                || request instanceof QueueCopyRequest.GetConsumerStatus) {
            callback.accept(new QueueCopyResponse.ConsumerStatus(autoDelete.isInUse()));
            return;
        }
        driver.handleCopyRequest(request, budget, context.clock.nanoTime(), callback);
        if (request instanceof QueueCopyRequest.Put) {
            replica.endOfBatchTask().schedule();
        }
    }

    /** Handles a {@link QueueCopyRequest.Checksum}. The callback may run on any thread. */
    public void computeChecksums(IdRangeSet ids, Executor worker, Consumer<QueueCopyResponse> callback) {
        ChecksumPage page = ChecksumPage.select(core, ids);
        if (page == null) {
            callback.accept(new QueueCopyResponse.Refused("its leader is changing"));
            return;
        }
        disk.readCopies(
                page.messages(),
                copies -> replica.executor().run(() -> {
                    boolean isClosed = serving.has(Reason.CLOSED);
                    if (isClosed
                            || !page.isFullyRead(copies, core.state().queue().live())) {
                        callback.accept(new QueueCopyResponse.Refused(
                                isClosed ? "its leader is changing" : "a message cannot be read from disk"));
                        return;
                    }
                    try {
                        worker.execute(() -> callback.accept(page.toResponse(replica.incarnation(), copies)));
                    } catch (RejectedExecutionException e) {
                        callback.accept(new QueueCopyResponse.Refused("its node is busy with other verifications"));
                    }
                }));
    }

    /** Ends a batch of work: commits events, responds to publishers, and sends the new events to the mirrors. */
    public void endOfBatch() {
        admission.endOfBatch();
        if (compacted != null) {
            compacted.compact();
        }
        driver.endOfBatch();
        if (compacted != null) {
            compacted.endOfBatch();
        }
        if (trace != null) {
            trace.checkProgress();
        }
        restoreHandler.endOfBatch();
        flushScheduler.endOfBatch();
        for (MirrorSession session : windows.pollFullSessions(core)) {
            LOG.debug(
                    "queue {}: the mirror on node {} has too many unacknowledged events",
                    replica.name(),
                    session.node());
            core.endSession(session);
        }
        scheduleLagCheck();
    }

    private void scheduleLagCheck() {
        if (core.needsLagCheck()) {
            lagCheck.schedule();
        }
    }

    private void checkLag() {
        if (!serving.has(Reason.CLOSED)) {
            core.checkLag();
            scheduleLagCheck();
        }
    }

    public void tick(long nowNanos) {
        driver.tick(nowNanos);
        admission.tick(nowNanos);
        statusReporter.sampleCommits(nowNanos);
    }

    /** Returns whether this leader has no timeout pending, and therefore needs no regular ticks. */
    public boolean isIdle() {
        return core.isIdle() && admission.isEmpty() && !plannedMove().isInProgress();
    }

    /** Called when the link to another replica closes. */
    public void onDisconnected(int node) {
        streams.flush(core); // first, or buffered events would be charged to the node's next session
        windows.remove(node);
        core.onDisconnected(node);
    }

    /** Traces the next published message until it is confirmed. Concurrent callers share the same trace. */
    public CompletionStage<MessageTrace> traceNext() {
        if (trace != null) {
            return trace.result();
        }
        ConfirmTrace newTrace = new ConfirmTrace(core, context);
        Cancellable timeout = replica.executor().schedule(newTrace::finish, ConfirmTrace.TIMEOUT_NANOS);
        trace = newTrace;
        return newTrace.result().whenComplete((result, failure) -> {
            timeout.cancel();
            trace = null;
        });
    }

    public ReplicationStatus status() {
        return statusReporter.status();
    }

    /** Stops delivering and records the delivered ids for the next startup. See {@code DeliveredIdsFile}. */
    public void stopDeliveries() {
        context.deliveredIdsFile.recordDelivered(replica.generation(), epoch(), queue.deliveredIds());
        serving.set(Reason.SHUTDOWN, true);
    }

    public PlannedMove plannedMove() {
        return driver.plannedMove();
    }

    /** Proposes to replace a failed mirror with an empty one, which is safe because this leader is healthy. */
    public void rebuildMirror(NodeName node, long generation) {
        ReplicaSet placement = replica.peers().placement();
        if (placement == null || !placement.isOpened()) {
            return;
        }
        ReplicaSet.Replica mirror = placement.replica(context.nodeNumbers().number(node));
        if (mirror != null && mirror.generation() == generation && !mirror.isAbandoned()) {
            context.proposals.rebuild(replica.incarnation(), node, core.epoch(), generation);
        }
    }

    public CorruptBodyRepairer bodyRepairer() {
        return bodyRepairer;
    }

    public void close() {
        serving.set(Reason.CLOSED, true);
        setCompacting(false);
        flushScheduler.close();
        admission.close();
        if (trace != null) {
            trace.finish();
        }
        autoDelete.cancel();
        deleter.close();
        conditionalDeleter.close();
        restoreHandler.close();
        bodyRepairer.close();
        windows.close();
        driver.close();
        backfillReader.close();
    }

    /** Ends the leadership and cancels the consumers, because the replica has failed and no other can lead. */
    public void cancelAndClose() {
        admission.close(); // first, because the next call may throw, and other queues share the send windows
        queue.cancelAndClose(Subscriber.CancelReason.QUEUE_UNAVAILABLE);
        close();
    }

    /** Cancels the consumers of the deleted queue, and counts its messages. */
    public void onDeleted(DeletionNotice notice) {
        deleter.onDeleted(notice);
    }

    /** Returns whether this leader has proposed to delete the unused queue, or may be about to. */
    public boolean isDeletionPending() {
        return !serving.allows(Operation.CONSUME) || autoDelete.isDecisionPending();
    }

    /** See {@link ConditionalDeleter#deleteIf}. */
    public CompletionStage<DeletionRequest.Result> deleteIf(DeletionRequest request) {
        return conditionalDeleter.deleteIf(request, autoDelete.seesAllConsumers());
    }

    /** Closes a consumer whose peer link has closed. Delays auto-deletion, as the consumer may reconnect shortly. */
    public void closeLostConsumer(LeaderSubscription consumer) {
        autoDelete.onConsumerLost();
        isConsumerLost = true;
        consumer.close();
        isConsumerLost = false;
    }

    /** Called when a client declares the queue. */
    public void onDeclared() {
        deleter.onUsed();
        autoDelete.onDeclared();
    }

    /** Called before a consumer is closed because its node has lost the majority. Its client may reconnect. */
    public void onConsumerInterrupted() {
        autoDelete.onConsumerLost();
    }

    @Override
    public void onLastConsumerLeft() {
        if (replica.isAutoDelete()) {
            autoDelete.onLastConsumerLeft(isConsumerLost);
        }
    }

    @Override
    public void onExpired() {
        deleter.onExpired();
    }

    // ---- LeaderOutput

    @Override
    public void append(ReplicaRecord record) {
        disk.append(record, !flushScheduler.isDeferrable(record));
    }

    @Override
    public void onReleased(LiveMessage entry) {
        disk.onReleased(entry);
    }

    @Override
    public void send(int node, ReplicaMessage message) {
        // Flush first, so that this message does not overtake buffered events.
        streams.flush(core);
        boolean isNewSession = message instanceof ReplicaMessage.Adopt
                || message instanceof ReplicaMessage.CutBegin
                || message instanceof ReplicaMessage.Survey;
        if (isNewSession) {
            windows.remove(node);
        }
        replica.links().send(node, message);
    }

    @Override
    public void sendEvent(ReplicaRecord.Event event, List<MirrorSession> sessions) {
        // A reconnected mirror may lack more events than fit into its send window. Do not encode the excess.
        if (sessions.size() != 1 || !windows.isFull(sessions.get(0))) {
            streams.add(event, disk.encodedHead(event), sessions, core);
        }
        flushScheduler.onEvent(event);
        replica.endOfBatchTask().schedule();
    }

    @Override
    public void onCommitted(List<MirrorSession> sessions) {
        flushScheduler.onCommitted(sessions);
    }

    @Override
    public long backlogNanos(int node) {
        // A stalled mirror must leave the in-sync set before the publishes that wait for it are nacked.
        return Math.min(context.peerBacklog.backlogNanos(node), context.settings.publishDeadlineNanos() * 3 / 4);
    }

    @Override
    public void readForBackfill(MirrorSession session, List<LiveMessage> entries) {
        backfillReader.read(core, session, entries);
    }

    @Override
    public @Nullable MessageId accept(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        if (!serving.allows(Operation.ACCEPT)) {
            queue.ledger().onDeclined(MessageOutcome.OVERLOADED, message);
            return null;
        }
        restoreHandler.beforePublish();
        MessageId id = compacted != null
                ? compacted.publish(message, publishId, floor, isResent)
                : queue.publish(message, publishId, floor, isResent);
        if (trace != null && id != null) {
            trace.onAccepted(id, message);
        }
        return id;
    }

    @Override
    public boolean deduplicate(Message message) {
        boolean isDuplicate = queue.findOriginal(message) != null;
        if (isDuplicate) {
            queue.ledger().onDeclined(MessageOutcome.DUPLICATE, message);
            context.totals.recordDuplicate();
            // Its confirm waits for the whole log, which may end with a deferred record.
            flushScheduler.flushAtEndOfBatch();
            disk.loop().scheduleCommit();
        }
        return isDuplicate;
    }

    @Override
    public long incompleteEpoch() {
        return incompleteEpoch;
    }

    @Override
    public void onRemoved(MessageOutcome outcome, long count) {
        queue.ledger().onRemoved(outcome, count);
    }

    @Override
    public void settle(IdRangeSet ids, MessageOutcome outcome) {
        queue.settle(ids, outcome);
        flushScheduler.flushAtEndOfBatch();
        disk.loop().scheduleCommit();
    }

    @Override
    public boolean isDeleted(long otherIncarnation) {
        ClusterImage image = context.store.cluster();
        return image.placement(otherIncarnation) == null && otherIncarnation <= image.index();
    }

    @Override
    public void onMerged(MessageId id) {
        context.totals.recordMerged();
        queue.onMerged(id);
        if (compacted != null) {
            compacted.load();
        }
    }

    @Override
    public void sendResult(ChannelKey channel, long from, long to, boolean isConfirmed) {
        replica.sendToOrigin(new OriginMessage.PublishResult(channel, from, to, isConfirmed));
    }

    @Override
    public void sendNotLeader(ChannelKey channel, long epoch, long session) {
        replica.sendToOrigin(new OriginMessage.NotLeader(channel, epoch, session));
    }
}
