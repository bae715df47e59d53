package io.leveret.node.cluster.replication;

import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageTrace;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MajorityListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.context.ProposalBatcher;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.context.ReplicationSettings;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.cluster.replication.storage.CorruptReplicas;
import io.leveret.node.cluster.replication.storage.ReplicaLoop;
import io.leveret.node.cluster.replication.storage.StoredReplicas;
import io.leveret.node.journal.Journal;
import io.leveret.node.runtime.MemoryQuota;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the replicas of this node from startup to shutdown. No replica is opened until the node has applied the
 * NodeUp command that marks it as up. See docs/internals/replication.md, "A node starts, stops or loses the majority".
 *
 * <pre>
 * new ── recover ── apply retention ── start ───► NodeUp proposed ── applied locally ──► serving
 *                                                     ▲                                     │ NodeDown of this boot
 *                                                     └─────────────────────────────────────┘
 * </pre>
 *
 * Metadata is applied on the first event loop, in log order.
 */
public final class LocalReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final long MOVE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The node's components that replicas depend on. */
    public record Dependencies(
            MetadataStore store,
            Journal journal,
            PeerTransport transport,
            List<SerialExecutor> loops,
            NodeClock clock,
            ReplicationSettings settings,
            NodeRole role) {}

    private final MetadataStore store;
    private final SerialExecutor executor;
    final ReplicaRegistry replicas = new ReplicaRegistry();
    private final ReplicaContext context;
    private final List<ReplicaLoop> loops;
    private final AssignedReplicas assigned;
    private final NodeUpProposer nodeUpProposer;
    private final PlannedMoveRequests moveRequests;
    private final CompletableFuture<Void> servingFuture = new CompletableFuture<>();
    /** The replicas found in the journal. Non-null from {@link #recover} until they are opened. */
    private @Nullable StoredReplicas storedReplicas;
    /** The replica state to report to the cluster at startup. Null until {@link #applyRetention} has run. */
    private @Nullable StartupReplicaReport startupReport;

    private boolean isServing;
    private boolean isStopping;

    public LocalReplicas(Dependencies deps) {
        this.store = deps.store();
        this.executor = deps.loops().get(0);
        Journal journal = deps.journal();
        PeerTransport transport = deps.transport();
        this.context = new ReplicaContext(
                store,
                journal,
                transport,
                deps.clock(),
                deps.settings(),
                new ProposalBatcher(store, executor),
                new ReplicaBodyFetcher(replicas, transport, executor),
                new RebuildRequests(replicas, transport, executor));
        Duration lagInterval = Duration.ofNanos(context.eviction == null ? 0 : context.eviction.checkIntervalNanos());
        this.loops = deps.loops().stream()
                .map(executor -> new ReplicaLoop(executor, journal, lagInterval))
                .toList();
        EarlyHelloBuffer earlyHellos = new EarlyHelloBuffer(replicas);
        this.assigned = new AssignedReplicas(context, replicas, earlyHellos, loops);
        this.nodeUpProposer = new NodeUpProposer(store, executor, deps.role(), this::startServing);
        this.moveRequests = new PlannedMoveRequests(replicas, store, transport, executor);
        ReplicationService service = new ReplicationService(replicas, earlyHellos, context);
        transport.register(PeerServiceId.REPLICAS, service);
        transport.addListener(service);
        journal.addDurableListener(position -> loops.forEach(ReplicaLoop::onDurable));
        store.addListener(
                context.deletionLog); // add first, as the next listener discards the recorded cause of a deletion
        store.addListener(this::onMetadataChanged);
        store.addMajorityListener(new LeaderPauser());
        DepartedNodeDisconnector.register(store, transport);
    }

    /** Pauses all leaders while this node has no majority, because another node may already lead their queues. */
    private final class LeaderPauser implements MajorityListener {
        @Override
        public void onMajorityLost() {
            setMajorityLost(true);
        }

        @Override
        public void onMajorityRegained() {
            setMajorityLost(false);
            executor.execute(LocalReplicas.this::rejoinIfMarkedDown);
        }

        private void setMajorityLost(boolean isLost) {
            context.setMajorityLost(isLost);
            replicas.all().forEach(replica -> replica.executor().execute(() -> replica.setMajorityLost(isLost)));
        }
    }

    /** Recovers all replicas from the journal on the calling thread. Must be called before {@link #start}. */
    public void recover() {
        StoredReplicas recovered = new StoredReplicas(context.journal);
        storedReplicas = recovered;
        recovered.states().forEach(context.recoveredCounts::onRecovered);
        LOG.info(
                "recovered {} replicas from the journal, {} of them corrupt",
                recovered.states().size(),
                recovered.corruptReplicas().reasons().size());
    }

    /** Runs {@link StartupReplicaReport#applyRetention}. Call after metadata catch-up and before {@link #start}. */
    public void applyRetention(StoredMetadata metadata, boolean isReturning, SetAsideStore setAside)
            throws IOException {
        startupReport = StartupReplicaReport.applyRetention(
                Objects.requireNonNull(storedReplicas), retention(store.cluster()), metadata, isReturning, setAside);
        context.recoveredPromotions.markIncomplete(startupReport.incompleteQueues());
    }

    private ReplicaRetentionPolicy retention(ClusterImage image) {
        return new ReplicaRetentionPolicy(image, store.localNode(), store.storeId());
    }

    /** Proposes to mark this node as up. The stage completes once that change is applied and the node is serving. */
    public CompletionStage<Void> start() {
        context.requireCollaborators();
        StartupReplicaReport report = Objects.requireNonNull(startupReport, "the replicas are not sorted out");
        executor.execute(() -> {
            loops.forEach(this::scheduleTick);
            nodeUpProposer.setReport(report);
            nodeUpProposer.propose();
        });
        return servingFuture;
    }

    private void scheduleTick(ReplicaLoop loop) {
        loop.executor()
                .schedule(
                        () -> {
                            loop.tick(
                                    context.clock.nanoTime(),
                                    context.memoryBudget.isExceeded() || context.keyMemory.isExceeded());
                            scheduleTick(loop);
                        },
                        context.settings.tickNanos());
    }

    /** Returns what all replicas share. Its collaborators must be set before {@link #start}. */
    public ReplicaContext context() {
        return context;
    }

    /** Limits the messages that readers of retained messages keep. Thread-safe. */
    public MemoryQuota retainedReaderQuota() {
        return context.indexMemory.readerQuota();
    }

    /** Returns the local replica of a queue, or null. May be called from any thread. */
    public @Nullable LocalReplica replica(long incarnation) {
        return replicas.find(incarnation);
    }

    /** Pauses backfills during a memory or disk alarm, or resumes them. May be called from any thread. */
    public void setBackfillPaused(boolean isPaused) {
        context.syncScheduler.setBackfillPaused(isPaused);
    }

    // ---- metadata

    private void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (!delta.isNewBinding()) {
            context.recoveredPromotions.onMetadataChanged(delta, store.localNode());
            executor.execute(() -> apply(delta, image));
        }
    }

    private void apply(ClusterDelta delta, ClusterImage image) {
        if (!isServing) {
            if (nodeUpProposer.isApplied(image)) {
                startServing(image);
            }
            return;
        }
        if (!retention(image).mayDeleteUnassigned(store.boot())) {
            return;
        }
        rejoinIfMarkedDown();
        assigned.apply(delta, image);
        context.lossTracker.onMetadataChanged(delta, image, store.localNode());
    }

    /** Proposes NodeUp again if this node was marked as down but is able to serve. */
    private void rejoinIfMarkedDown() {
        if (isServing && !isStopping && store.hasMajority() && !nodeUpProposer.isApplied(store.cluster())) {
            nodeUpProposer.propose();
        }
    }

    private void startServing() {
        ClusterImage image = store.cluster();
        if (!isServing && retention(image).mayDeleteUnassigned(store.boot())) {
            startServing(image);
        }
    }

    /** Opens the replicas once this node is marked as up. */
    private void startServing(ClusterImage image) {
        isServing = true;
        StoredReplicas recovered = Objects.requireNonNull(storedReplicas);
        storedReplicas = null;
        CorruptReplicas corrupt = recovered.corruptReplicas();
        corrupt.log(image, store.localNode());
        context.lossTracker.recordStartupLosses(corrupt.descriptions(image, store.localNode()));
        assigned.open(recovered.states(), image);
        nodeUpProposer.setReport(StartupReplicaReport.EMPTY);
        // Enable compaction only now. Earlier, it could replace a corrupt manifest before the loss was reported.
        context.journal.setReclaimHandler(new ReplicaReclaimHandler(replicas, executor));
        if (servingFuture.complete(null)) {
            LOG.info(
                    "{} is an active cluster member, with {} replicas",
                    store.localNode(),
                    replicas.all().size());
        }
    }

    // ---- stopping

    /**
     * Moves all leaderships to other nodes, then announces that this node is leaving. Leaders reject new publishes,
     * which the publishers' nodes resend later, and hand over once all accepted ones are committed.
     *
     * @param timeoutNanos the time after which the node leaves even if some queues have not moved
     * @param beforeLeaving runs after the moves, while the other nodes still have links to this one
     * @return a stage that completes when the departure is committed, or the timeout expires
     */
    public CompletionStage<Void> stop(long timeoutNanos, Runnable beforeLeaving) {
        CompletableFuture<Void> departed = new CompletableFuture<>();
        executor.execute(() -> {
            isStopping = true;
            nodeUpProposer.stop();
            long deadline = context.clock.nanoTime() + timeoutNanos;
            CompletableFuture<?>[] handovers = replicas.all().stream()
                    .map(replica -> CompletableFuture.runAsync(replica::handOverLeadership, replica.executor()))
                    .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(handovers)
                    .whenCompleteAsync((ignored, failure) -> awaitMoves(deadline, beforeLeaving, departed), executor);
        });
        return departed;
    }

    /** At shutdown, stops deliveries from durable unmirrored queues, and records the delivered message ids. */
    public CompletionStage<Void> stopDeliveries() {
        return CompletableFuture.allOf(replicas.all().stream()
                .map(replica -> CompletableFuture.runAsync(() -> stopDeliveries(replica), replica.executor()))
                .toArray(CompletableFuture[]::new));
    }

    private void stopDeliveries(LocalReplica replica) {
        QueuePlacement placement = store.cluster().placement(replica.incarnation());
        Leadership soleLeader =
                placement == null || placement.replicas().size() > 1 ? null : replica.leadership(placement.epoch());
        if (soleLeader != null && replica.state().isDurable()) {
            soleLeader.stopDeliveries();
        }
    }

    private void awaitMoves(long deadline, Runnable beforeLeaving, CompletableFuture<Void> departed) {
        boolean isMoving = replicas.all().stream().anyMatch(LocalReplica::isHandingOver);
        long remainingNanos = deadline - context.clock.nanoTime();
        if (isMoving && remainingNanos > 0) {
            executor.schedule(() -> awaitMoves(deadline, beforeLeaving, departed), MOVE_POLL_NANOS);
            return;
        }
        executor.schedule(() -> departed.complete(null), Math.max(MOVE_POLL_NANOS, remainingNanos));
        beforeLeaving.run();
        store.propose(new ClusterCommand.NodeLeaving(store.localNode(), store.boot()))
                .whenComplete((outcome, failure) -> departed.complete(null));
    }

    /** Asks a queue's leader to hand over to another replica. Repeated or late requests are harmless. Thread-safe. */
    public void requestMove(ClusterCommand.Move.Step step) {
        moveRequests.requestMove(step);
    }

    // ---- operators and listings

    /** Implements sync_queue. Completes with false if this node does not lead the queue. */
    public CompletionStage<Boolean> synchronise(QueueName name) {
        return runOnLeader(name, LeaderCore::synchronise);
    }

    /** Implements cancel_sync_queue. Completes with false if this node does not lead the queue. */
    public CompletionStage<Boolean> cancelSynchronise(QueueName name) {
        return runOnLeader(name, LeaderCore::cancelSynchronise);
    }

    private CompletionStage<Boolean> runOnLeader(QueueName name, Consumer<LeaderCore> action) {
        LocalReplica replica = find(name);
        return replica == null
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.supplyAsync(() -> replica.runOnLeader(action), replica.executor());
    }

    /** Traces a queue's next message until its confirm. Fails with {@link QueueUnavailableException} on non-leaders. */
    public CompletionStage<MessageTrace> traceNext(QueueName name) {
        return leader(name, "the leader of " + name + " has changed; try again")
                .call(leadership -> leadership.tracer().traceNext());
    }

    /** Returns the queue's leader in its current epoch, which refuses all calls unless it is local. Thread-safe. */
    public LocalLeader leader(QueueName name, String refusal) {
        QueuePlacement placement = store.cluster().placement(name);
        return placement == null
                ? new LocalLeader(null, 0, refusal)
                : new LocalLeader(replicas.find(placement.incarnation()), placement.epoch(), refusal);
    }

    /** Completes with the queue's replication status, or with null if this node does not lead the queue. */
    public CompletionStage<@Nullable ReplicationStatus> status(QueueName name) {
        LocalReplica replica = find(name);
        return replica == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.supplyAsync(replica::status, replica.executor());
    }

    /** Collects each local replica's statistics in a separate task, omitting those whose task fails. Thread-safe. */
    public CompletionStage<List<ReplicaStatistics>> collectStatistics() {
        List<CompletableFuture<ReplicaStatistics>> futures = new ArrayList<>();
        for (LocalReplica replica : replicas.all()) {
            futures.add(CompletableFuture.supplyAsync(() -> ReplicaStatistics.of(replica), replica.executor()));
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .handle((ignored, failure) -> futures.stream()
                        .filter(future -> !future.isCompletedExceptionally())
                        .map(CompletableFuture::join)
                        .toList());
    }

    private @Nullable LocalReplica find(QueueName name) {
        QueuePlacement placement = store.cluster().placement(name);
        return placement == null ? null : replicas.find(placement.incarnation());
    }

    /** Returns the local replicas that are out of service or have lost messages. May be called from any thread. */
    public List<ReplicaProblem> failures() {
        List<ReplicaProblem> failures = new ArrayList<>();
        for (LocalReplica replica : replicas.all()) {
            String failure = replica.failureReason();
            String reason = failure == null ? context.lossTracker.reason(replica.incarnation()) : failure;
            if (reason != null) {
                failures.add(new ReplicaProblem(
                        replica.name(), replica.unavailableReason() != null, failure != null, reason));
            }
        }
        return failures;
    }
}
