package io.leveret.node.cluster.replication;

import io.leveret.model.NodeRole;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageTrace;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.DeliveryMemory;
import io.leveret.node.broker.queue.core.MemoryBudget;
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
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.journal.Journal;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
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
 * The replicas of this node, from its start to its stop. Nothing is led, mirrored or served before this node has
 * applied the metadata by which it is up: see docs/internals/replication.md, "A node starts, stops or loses the
 * majority".
 *
 * <pre>
 * new ── recover() ── sortOut() ── start() ─────► NodeUp proposed ── applied here ──► serving
 *                                                     ▲                                │ NodeDown of this boot applied
 *                                                     └────────────────────────────────┘
 * </pre>
 *
 * The first event loop applies the metadata, in the order of its log.
 */
public final class LocalReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
    private static final long MOVE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * The parts of the node that replicas need.
     *
     */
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
    private final ReplicaRegistry replicas = new ReplicaRegistry();
    private final ReplicaContext context;
    private final List<ReplicaLoop> loops;
    private final AssignedReplicas assigned;
    private final NodeUpProposer nodeUp;
    private final PlannedMoveRequests moves;
    private final CompletableFuture<Void> serving = new CompletableFuture<>();
    /** From {@link #recover} until the replicas are open. */
    private @Nullable StoredReplicas stored;
    /** Set by {@link #sortOut}. */
    private @Nullable StartupReplicaReport arrival;

    private boolean isServing;
    private boolean isStopping;

    public LocalReplicas(Dependencies dependencies) {
        this.store = dependencies.store();
        this.executor = dependencies.loops().get(0);
        Journal journal = dependencies.journal();
        PeerTransport transport = dependencies.transport();
        this.context = new ReplicaContext(
                store,
                journal,
                transport,
                dependencies.clock(),
                dependencies.settings(),
                new ProposalBatcher(store, executor),
                new ReplicaBodyFetcher(replicas, transport, executor),
                new RebuildRequests(replicas, transport, executor));
        Duration lagCheck = Duration.ofNanos(context.eviction == null ? 0 : context.eviction.checkNanos());
        this.loops = dependencies.loops().stream()
                .map(each -> new ReplicaLoop(each, journal, lagCheck))
                .toList();
        EarlyHelloBuffer early = new EarlyHelloBuffer(replicas);
        this.assigned = new AssignedReplicas(context, replicas, early, loops);
        this.nodeUp = new NodeUpProposer(store, executor, dependencies.role(), this::serve);
        this.moves = new PlannedMoveRequests(replicas, store, transport, executor);
        ReplicationService service = new ReplicationService(replicas, early, context);
        transport.register(PeerServiceId.REPLICAS, service);
        transport.listen(service);
        journal.addDurableListener(position -> loops.forEach(ReplicaLoop::durable));
        store.addListener(context.deletions); // first, because a deletion ends the leadership that expects it
        store.addListener(this::changed);
        store.addMajorityListener(new LeaderPauser());
        DepartedNodeDisconnector.watch(store, transport);
    }

    /**
     * Pauses all leaders while this node has no majority. Another node may lead their queues already, so they neither
     * accept nor deliver.
     */
    private final class LeaderPauser implements MajorityListener {
        @Override
        public void majorityLost() {
            pause(true);
        }

        @Override
        public void majorityBack() {
            pause(false);
            executor.execute(LocalReplicas.this::stayUp);
        }

        private void pause(boolean isPaused) {
            context.pause(isPaused);
            replicas.all().forEach(each -> each.executor().execute(() -> each.pause(isPaused)));
        }
    }

    /** Reads all replicas back, in the calling thread. Before {@link #start}. */
    public void recover() {
        StoredReplicas read = new StoredReplicas(context.journal);
        stored = read;
        read.states().forEach(context.found::recovered);
        LOG.info(
                "recovered {} replicas from the journal, {} of them corrupt",
                read.states().size(),
                read.damaged().reasons().size());
    }

    /** See {@link StartupReplicaReport#sortOut}. In the calling thread, when the metadata has caught up and before {@link #start}. */
    public void sortOut(StoredMetadata own, boolean isReturning, SetAsideStore setAside) throws IOException {
        arrival = StartupReplicaReport.sortOut(
                Objects.requireNonNull(stored), retention(store.cluster()), own, isReturning, setAside);
    }

    private ReplicaRetentionPolicy retention(ClusterImage image) {
        return new ReplicaRetentionPolicy(image, store.localNode(), store.storeId());
    }

    /** What {@link #recover} has found. */
    public RecoveredMessageCounts found() {
        return context.found;
    }

    /** Proposes that this node is up. @return completes when this node has applied that, and serves */
    public CompletionStage<Void> start() {
        StartupReplicaReport told = Objects.requireNonNull(arrival, "the replicas are not sorted out");
        executor.execute(() -> {
            loops.forEach(this::tick);
            nodeUp.tell(told);
            nodeUp.propose();
        });
        return serving;
    }

    private void tick(ReplicaLoop loop) {
        loop.executor()
                .schedule(
                        () -> {
                            loop.tick(context.clock.nanoTime(), context.budget.isExceeded());
                            tick(loop);
                        },
                        context.settings.tickNanos());
    }

    /**
     * Sets where leaders of this node send their answers. Called once, before {@link #start}: the queue directory,
     * which takes the answers, is built after this object and needs it.
     */
    public void answerThrough(OriginSink sink) {
        context.origins(sink);
    }

    /**
     * Sets where the dead letters of queues that this node leads go. Called once, before {@link #start}: the publisher
     * of dead letters needs the queue directory, which is built after this object.
     */
    public void deadLetterThrough(DeadLetterSinkFactory sinks) {
        context.deadLetters(sinks);
    }

    /** Sets the memory that deliveries draw on. Called once, before {@link #start}. */
    public void setDeliveryMemory(DeliveryMemory memory) {
        context.setDeliveryMemory(memory);
    }

    public DeliveryMemory deliveryMemory() {
        return context.deliveryMemory();
    }

    /** Sets whom leaders ask before they delete an unused queue. Called once, before {@link #start}. */
    public void queryUsageThrough(UsageSource source) {
        context.usage(source);
    }

    /** The local replica of a queue, or null. Any thread. */
    public @Nullable LocalReplica replica(long incarnation) {
        return replicas.find(incarnation);
    }

    /** See {@link ReplicationSettings#autoDeleteGraceNanos}. */
    public long autoDeleteGraceNanos() {
        return context.settings.autoDeleteGraceNanos();
    }

    /** The memory that the bodies of all queues take. */
    public MemoryBudget budget() {
        return context.budget;
    }

    /** A memory or disk alarm began or ended. Mirrors get no older messages while it lasts. Any thread. */
    public void pauseBackfill(boolean isPaused) {
        context.sync.pauseBackfill(isPaused);
    }

    /** Whether the body may cross a link once for all queues of the message. Any thread. */
    public boolean mayShareBody(Message message) {
        return context.mayShareBody(message);
    }

    // ---- metadata

    private void changed(ClusterDelta delta, ClusterImage image) {
        if (!delta.isNewBinding()) {
            executor.execute(() -> apply(delta, image));
        }
    }

    private void apply(ClusterDelta delta, ClusterImage image) {
        if (!isServing) {
            if (nodeUp.isApplied(image)) {
                serve(image);
            }
            return;
        }
        if (!retention(image).mayDeleteUnassigned(store.boot())) {
            return;
        }
        stayUp();
        assigned.apply(delta, image);
        context.lost.changed(delta, image, store.localNode());
    }

    /** Proposes that this node is up, if it was reported down. It must be able to serve first. */
    private void stayUp() {
        if (isServing && !isStopping && store.hasMajority() && !nodeUp.isApplied(store.cluster())) {
            nodeUp.propose();
        }
    }

    private void serve() {
        ClusterImage image = store.cluster();
        if (!isServing && retention(image).mayDeleteUnassigned(store.boot())) {
            serve(image);
        }
    }

    /** The node is up. */
    private void serve(ClusterImage image) {
        isServing = true;
        StoredReplicas read = Objects.requireNonNull(stored);
        stored = null;
        CorruptReplicas damaged = read.damaged();
        damaged.log(image, store.localNode());
        context.lost.found(damaged.sentences(image, store.localNode()));
        assigned.open(read.states(), image);
        nodeUp.tell(StartupReplicaReport.WHOLE);
        // The first release writes a new manifest. Before this point the next start would miss the damage of the old
        // one.
        context.journal.setReleaseOwner(new ReplicaReclaimHandler(replicas, executor));
        if (serving.complete(null)) {
            LOG.info(
                    "{} is an active cluster member, with {} replicas",
                    store.localNode(),
                    replicas.all().size());
        }
    }

    // ---- stopping

    /**
     * Moves all leaderships to other nodes, then tells the cluster that this node leaves. Leaders refuse new publishes,
     * which their origins keep, and move when all that they have accepted is committed.
     *
     * @param timeNanos after this time the node leaves although some queues have not moved
     * @param beforeLeaving runs after the moves, while the other nodes still keep their links to this one
     * @return completes when the cluster knows that this node leaves, or the time is over
     */
    public CompletionStage<Void> stop(long timeNanos, Runnable beforeLeaving) {
        CompletableFuture<Void> left = new CompletableFuture<>();
        executor.execute(() -> {
            isStopping = true;
            nodeUp.stop();
            long deadline = context.clock.nanoTime() + timeNanos;
            CompletableFuture<?>[] begun = replicas.all().stream()
                    .map(each -> CompletableFuture.runAsync(each::moveAway, each.executor()))
                    .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(begun)
                    .whenCompleteAsync((nothing, failure) -> awaitMoves(deadline, beforeLeaving, left), executor);
        });
        return left;
    }

    /** The node stops: its durable queues without mirrors deliver no more, and tell {@link #deliveredAtStop}. */
    public CompletionStage<Void> endDeliveries() {
        return CompletableFuture.allOf(replicas.all().stream()
                .map(each -> CompletableFuture.runAsync(() -> endDeliveries(each), each.executor()))
                .toArray(CompletableFuture[]::new));
    }

    private void endDeliveries(LocalReplica replica) {
        QueuePlacement placement = store.cluster().placement(replica.incarnation());
        Leadership alone =
                placement == null || placement.replicas().size() > 1 ? null : replica.leading(placement.epoch());
        if (alone != null && replica.state().isDurable()) {
            alone.endDeliveries();
        }
    }

    /** What queues without mirrors keep over a planned stop. */
    public DeliveredIdsFile deliveredAtStop() {
        return context.deliveredAtStop;
    }

    private void awaitMoves(long deadline, Runnable beforeLeaving, CompletableFuture<Void> left) {
        boolean isMoving = replicas.all().stream().anyMatch(LocalReplica::isMovingAway);
        long remaining = deadline - context.clock.nanoTime();
        if (isMoving && remaining > 0) {
            executor.schedule(() -> awaitMoves(deadline, beforeLeaving, left), MOVE_CHECK_NANOS);
            return;
        }
        executor.schedule(() -> left.complete(null), Math.max(MOVE_CHECK_NANOS, remaining));
        beforeLeaving.run();
        store.propose(new ClusterCommand.NodeLeaving(store.localNode(), store.boot()))
                .whenComplete((outcome, failure) -> left.complete(null));
    }

    /** Asks the leader of the step's epoch to move its leadership. Any thread; harmless when repeated or too late. */
    public void requestMove(ClusterCommand.Move.Step step) {
        moves.ask(step);
    }

    // ---- operators and listings

    /** sync_queue: the leader, if here, sends its mirrors the messages that they lack. @return whether it is here */
    public CompletionStage<Boolean> synchronise(QueueName name) {
        return atLeader(name, LeaderCore::synchronise);
    }

    /** cancel_sync_queue. @return whether the leader is here */
    public CompletionStage<Boolean> cancelSynchronise(QueueName name) {
        return atLeader(name, LeaderCore::cancelSynchronise);
    }

    private CompletionStage<Boolean> atLeader(QueueName name, Consumer<LeaderCore> act) {
        LocalReplica replica = find(name);
        return replica == null
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.supplyAsync(() -> replica.atLeader(act), replica.executor());
    }

    /** Follows the next message of a queue to its confirm. Fails with {@link QueueUnavailableException} when the leader is not here. */
    public CompletionStage<MessageTrace> traceNext(QueueName name) {
        QueuePlacement placement = store.cluster().placement(name);
        LocalReplica replica = find(name);
        CompletionStage<MessageTrace> moved = CompletableFuture.failedFuture(
                new QueueUnavailableException("the leader of " + name + " has changed; try again"));
        if (placement == null || replica == null) {
            return moved;
        }
        return CompletableFuture.completedFuture(placement.epoch())
                .thenComposeAsync(
                        epoch -> {
                            Leadership leading = replica.leading(epoch);
                            return leading == null ? moved : leading.traceNext();
                        },
                        replica.executor());
    }

    /** The state of a queue's replicas as its leader sees it, or null when the leader is not here. */
    public CompletionStage<@Nullable ReplicationStatus> status(QueueName name) {
        LocalReplica replica = find(name);
        return replica == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.supplyAsync(replica::status, replica.executor());
    }

    /** Reads all replicas of this node, each in a task of its own. One that fails to answer is left out. Any thread. */
    public CompletionStage<List<ReplicaStatistics>> readings() {
        List<CompletableFuture<ReplicaStatistics>> asked = new ArrayList<>();
        for (LocalReplica each : replicas.all()) {
            asked.add(CompletableFuture.supplyAsync(() -> ReplicaStatistics.of(each), each.executor()));
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .handle((nothing, fault) -> asked.stream()
                        .filter(each -> !each.isCompletedExceptionally())
                        .map(CompletableFuture::join)
                        .toList());
    }

    /** The sums over all leaderships of this node. Any thread. */
    public LeaderTotals totals() {
        return context.totals;
    }

    private @Nullable LocalReplica find(QueueName name) {
        QueuePlacement placement = store.cluster().placement(name);
        return placement == null ? null : replicas.find(placement.incarnation());
    }

    /** The replicas of this node that are out of service or have lost messages. Any thread. */
    public List<ReplicaProblem> faults() {
        List<ReplicaProblem> found = new ArrayList<>();
        for (LocalReplica each : replicas.all()) {
            String fault = each.fault();
            String reason = fault == null ? context.lost.reason(each.incarnation()) : fault;
            if (reason != null) {
                found.add(new ReplicaProblem(each.name(), each.outOfService() != null, fault != null, reason));
            }
        }
        return found;
    }

    /** The names of the queues that this node leads, sorted. Any thread. */
    public List<QueueName> led() {
        return replicas.all().stream()
                .filter(LocalReplica::isLeading)
                .map(LocalReplica::name)
                .sorted(Comparator.naturalOrder())
                .toList();
    }
}
