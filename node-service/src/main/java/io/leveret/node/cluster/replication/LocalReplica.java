package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.broker.queue.core.KeyMemory;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.context.EndOfBatchTask;
import io.leveret.node.cluster.replication.context.IndexMemory;
import io.leveret.node.cluster.replication.context.QueuePolicy;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.context.ReplicaLinks;
import io.leveret.node.cluster.replication.context.ReplicaPeers;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.PlannedMove;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.SuccessorSelector;
import io.leveret.node.cluster.replication.leader.DeletionNotice;
import io.leveret.node.cluster.replication.leader.LeaderProposals;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.cluster.replication.storage.ReplicaDisk;
import io.leveret.node.cluster.replication.storage.ReplicaLoop;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.IsolatingExecutor;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local replica of one queue. It acts as leader or mirror according to the metadata, and keeps its state across
 * role changes:
 *
 * <pre>
 * MIRROR ──this node leads a new epoch──► LEADER ──another epoch──► MIRROR
 *    └────────── a task of the queue failed ──────────► out of service until its {@link ReplicaRebuild} completes
 *    └────── queue deleted · replica removed or replaced ──────► CLOSED, its journal stream is dropped
 * </pre>
 *
 * This class receives metadata, messages from other replicas and from publishers' nodes, journal notifications and
 * ticks. It forwards them to {@link Leadership} or {@link Mirroring}, and runs the end-of-batch work once per batch. A
 * replica is owned by the same executor for its whole lifetime.
 */
public final class LocalReplica implements ReplicaLoop.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);

    private final ReplicaLoop loop;
    private final SuccessorSelector successorSelector;
    private final ReplicaRebuild rebuild;

    /** Replaced after a failure. Other threads may read a stale instance, but its queue name and ids are the same. */
    private ReplicaComponents components;

    private final PendingHellos pendingHellos = new PendingHellos();
    private final KeyMemory.Account keyAccount;
    /** Reserves the index of a compacted queue while this replica is a mirror. */
    private final IndexMemory.@Nullable Account indexAccount;

    private BodyEvictor bodyEvictor;
    private QueuePolicy policy;
    private @Nullable Leadership leadership;
    private @Nullable Mirroring mirroring;
    private long lastHelloNumber;
    private boolean isClosed;
    private boolean isDormant;
    private volatile boolean isLeading;
    private volatile boolean hasPlacement;

    /**
     * The initial state of a replica.
     *
     * @param generation distinguishes this replica from earlier replicas of the same queue on this node
     * @param isRecovered whether the state was recovered from the journal; if not, the replica starts a new stream
     */
    record InitialState(
            QueueName name,
            long incarnation,
            long generation,
            boolean isAutoDelete,
            ReplicaState state,
            boolean isRecovered,
            QueuePolicy policy) {}

    LocalReplica(InitialState initial, ReplicaContext context, ReplicaLoop loop) {
        this.loop = loop;
        this.policy = initial.policy();
        this.keyAccount = context.keyMemory.newAccount();
        this.indexAccount = context.indexMemory.newAccount(initial.name());
        IsolatingExecutor executor = new IsolatingExecutor(loop.executor(), this::onFailure);
        ReplicaState state = initial.state();
        ReplicaPeers peers = new ReplicaPeers(context);
        ReplicaDisk disk = disk(state, context, initial.generation(), initial.incarnation(), executor);
        this.components = new ReplicaComponents(
                initial.name(),
                initial.incarnation(),
                initial.generation(),
                initial.isAutoDelete(),
                context,
                executor,
                state,
                disk,
                new ReplicaLinks(initial.incarnation(), executor),
                peers,
                new EndOfBatchTask(executor, this::endOfBatch));
        this.bodyEvictor = new BodyEvictor(components, policy);
        this.successorSelector = new SuccessorSelector(new LeaderProposals(initial.incarnation(), executor, context));
        this.rebuild = new ReplicaRebuild(initial.name(), initial.incarnation(), initial.generation(), context, peers);
        if (!initial.isRecovered()) {
            executor.execute(disk::startStream);
        }
        executor.execute(() -> loop.add(this));
    }

    private ReplicaDisk disk(
            ReplicaState state, ReplicaContext context, long generation, long incarnation, SerialExecutor executor) {
        return new ReplicaDisk(
                context.journal,
                loop,
                this,
                state,
                generation,
                incarnation,
                unreadable -> executor.run(() -> repairBody(unreadable)));
    }

    public QueueName name() {
        return components.name();
    }

    public long incarnation() {
        return components.incarnation();
    }

    long generation() {
        return components.generation();
    }

    public SerialExecutor executor() {
        return components.executor();
    }

    ReplicaState state() {
        return components.state();
    }

    ReplicaComponents components() {
        return components;
    }

    ReplicaDisk disk() {
        return components.disk();
    }

    /** Returns the leadership of the given epoch, or null if this replica does not hold it. Call on the executor. */
    public @Nullable Leadership leadership(long epoch) {
        Leadership current = leadership;
        return current != null && current.epoch() == epoch ? current : null;
    }

    /** Runs the action if this replica leads the given epoch. Call on the executor. */
    public void ifLeading(long epoch, Consumer<Leadership> action) {
        Leadership current = leadership(epoch);
        if (current != null) {
            action.accept(current);
        }
    }

    /** Like {@link #ifLeading}, for an action whose effect is checked at the end of the batch. */
    public void runInBatch(long epoch, Consumer<Leadership> action) {
        ifLeading(epoch, action.andThen(current -> components.endOfBatchTask().schedule()));
    }

    /** Returns whether this node leads the queue according to its local metadata. May be called from any thread. */
    public boolean isLeading() {
        return isLeading;
    }

    /** Returns whether the queue's placement is known. Until then, peer messages are ignored. Thread-safe. */
    boolean hasPlacement() {
        return hasPlacement;
    }

    // ---- metadata

    /** Applies a newer placement, which must include this replica. */
    void updatePlacement(ReplicaSet newPlacement) {
        components.executor().assertInExecutor();
        hasPlacement = true;
        if (isClosed || !components.peers().update(newPlacement)) {
            return;
        }
        if (rebuild.isInProgress()) {
            rebuild.requestReplacement();
        } else {
            assumeRole(newPlacement);
        }
    }

    private void assumeRole(ReplicaSet newPlacement) {
        Leadership current = leadership;
        if (current != null && !current.driver().updatePlacement(newPlacement)) {
            stopLeading(current);
        }
        if (leadership == null && newPlacement.leader() == components.context().localNodeNumber()) {
            becomeLeader(newPlacement);
        } else if (leadership == null) {
            followLeader(newPlacement);
        }
        deliverPendingHellos();
        components.endOfBatchTask().schedule();
    }

    private void deliverPendingHellos() {
        ReplicaSet placement = components.peers().placement();
        if (placement != null) {
            pendingHellos.deliverTo(leadership == null ? null : leadership.core(), placement);
        }
    }

    private void becomeLeader(ReplicaSet newPlacement) {
        int previousLeader =
                mirroring == null ? ReplicaSet.NO_NODE : mirroring.core().leader();
        stopMirroring();
        Leadership newLeadership = new Leadership(components, newPlacement, policy);
        leadership = newLeadership;
        isLeading = true;
        newLeadership.start(policy, previousLeader);
    }

    private void stopLeading(Leadership oldLeadership) {
        leadership = null;
        isLeading = false;
        successorSelector.reset();
        oldLeadership.close();
    }

    private void stopMirroring() {
        if (mirroring != null) {
            lastHelloNumber = mirroring.core().lastHelloNumber();
            mirroring.close();
            mirroring = null;
        }
    }

    private void followLeader(ReplicaSet newPlacement) {
        Mirroring current = mirroring;
        if (current == null) {
            ReplicaSet.Replica self = newPlacement.replica(components.context().localNodeNumber());
            if (self == null) {
                return;
            }
            current = new Mirroring(components, self.boot(), lastHelloNumber);
            mirroring = current;
        }
        current.updatePlacement(newPlacement);
    }

    /** Applies a change of the policy, arguments or configuration. */
    void configure(QueuePolicy newPolicy) {
        components.executor().assertInExecutor();
        policy = newPolicy;
        bodyEvictor.setLazy(newPolicy.isLazy());
        if (leadership != null) {
            leadership.configure(newPolicy);
            components.endOfBatchTask().schedule();
        }
    }

    /** Closes this replica and drops its journal stream. If the queue was deleted, also cancels its consumers. */
    void close(@Nullable DeletionNotice deletion) {
        components.executor().assertInExecutor();
        if (isClosed) {
            return;
        }
        isClosed = true;
        Leadership current = leadership;
        if (current != null) {
            if (deletion != null) {
                current.deleter().onDeleted(deletion);
            }
            stopLeading(current);
        }
        stopMirroring();
        loop.remove(this);
        components.disk().drop();
        rebuild.drainDeferredReclaims().forEach(ReclaimRequest::dropStream);
        bodyEvictor.close();
        keyAccount.close();
        updateIndexAccount();
    }

    private void updateIndexAccount() {
        if (indexAccount != null) {
            indexAccount.estimate(mirroring == null ? 0 : state().queue().live().count());
        }
    }

    void setMajorityLost(boolean isLost) {
        if (leadership != null) {
            leadership.serving().set(Reason.NO_MAJORITY, isLost);
        }
    }

    // ---- planned moves

    /** Called at shutdown. Moves the leadership to another in-sync replica, if there is one. */
    void handOverLeadership() {
        if (leadership != null) {
            successorSelector.startShutdownMove(
                    leadership.driver().plannedMove(),
                    components.context().clock.nanoTime());
            components.endOfBatchTask().schedule();
        }
    }

    /** Moves the leadership of the given epoch to another in-sync replica. */
    void moveLeadershipTo(NodeName target, long epoch) {
        int node = components.context().nodeNumbers().number(target);
        long nowNanos = components.context().clock.nanoTime();
        runInBatch(
                epoch, current -> successorSelector.startMoveTo(current.driver().plannedMove(), node, nowNanos));
    }

    /** Returns whether the node is stopping and the leadership has not moved yet. May be called from any thread. */
    boolean isHandingOver() {
        return successorSelector.isStopping();
    }

    // ---- messages from publishers and other replicas

    /** Handles a request from a publishing channel on this or another node. */
    public void onOriginMessage(OriginMessage.ToLeader message) {
        Leadership current = leadership;
        if (rebuild.unavailableReason() != null) {
            rebuild.refuse(message, components);
        } else if (current == null) {
            components.sendToOrigin(new OriginMessage.NotLeader(message.channel(), message.epoch(), message.session()));
        } else {
            current.admissionQueue().add(message);
            components.endOfBatchTask().schedule();
        }
    }

    /** Runs the task once the publishes awaiting admission are enqueued or rejected. Call on the executor. */
    public void runAfterPublishes(Runnable task) {
        if (leadership == null) {
            task.run();
        } else {
            leadership.admissionQueue().runAfterPublishes(task);
        }
    }

    /** Runs a basic.get. It waits for pending publishes only if they could change its result. Call on the executor. */
    public void runGet(Runnable task) {
        if (hasWaitingPublishes() && isHeadStable()) {
            task.run();
        } else {
            runAfterPublishes(task);
        }
    }

    /** Returns whether the queue has a ready message at its head that no later publish can overtake or drop. */
    private boolean isHeadStable() {
        return leadership != null
                && policy.queue().maxPriority() == 0
                && policy.queue().allows(Long.MAX_VALUE, Long.MAX_VALUE)
                && leadership.queue().counts().ready() > 0;
    }

    /** Returns whether publishes are waiting in the leader's {@code AdmissionQueue}. Call on the executor. */
    public boolean hasWaitingPublishes() {
        return leadership != null && !leadership.admissionQueue().isEmpty();
    }

    /** Handles a message from another replica. */
    void onReplicaMessage(PeerLink link, int node, ReplicaMessage message) {
        if (!useLink(link, node)) {
            return;
        }
        if (message instanceof ReplicaMessage.Hello hello) {
            pendingHellos.put(node, hello);
            deliverPendingHellos();
        } else if (leadership != null && message instanceof ReplicaMessage.ToLeader toLeader) {
            leadership.core().onMessage(node, toLeader);
        } else if (mirroring != null) {
            mirroring.onMessage(node, message);
        }
        components.endOfBatchTask().schedule();
    }

    /** Called when a link to the node opens or delivers a message. Returns false if a newer link has replaced it. */
    boolean useLink(PeerLink link, int node) {
        return components.links().bindIfNewer(link, node, this::onPeerDisconnected, this::onPeerConnected);
    }

    private void onPeerConnected(int node) {
        if (mirroring != null) {
            mirroring.core().onConnected(node);
            components.endOfBatchTask().schedule();
        }
    }

    void onLinkDown(PeerLink link, int node) {
        if (components.links().unbind(link, node)) {
            onPeerDisconnected(node);
        }
    }

    private void onPeerDisconnected(int node) {
        pendingHellos.remove(node);
        if (leadership != null) {
            leadership.onDisconnected(node);
        }
        if (mirroring != null) {
            mirroring.onDisconnected(node);
        }
        components.endOfBatchTask().schedule();
    }

    // ---- batches, disk and time

    private void endOfBatch() {
        wake();
        processBatch();
    }

    private void wake() {
        if (isDormant && !isClosed) {
            isDormant = false;
            loop.wake(this);
        }
    }

    private void processBatch() {
        if (isClosed || rebuild.isRecovering()) {
            return;
        }
        boolean isPagingBehind = bodyEvictor.evict(mirroring != null);
        if (leadership != null) {
            leadership.core().setDelayTransientConfirms(isPagingBehind);
            leadership.endOfBatch();
            PlannedMove move = leadership.driver().plannedMove();
            if (move.isInProgress()) {
                successorSelector.advance(move, components.context().clock.nanoTime());
            }
        } else if (mirroring != null && !isPagingBehind) {
            mirroring.endOfBatch();
        }
        keyAccount.update(state().queue().keys());
        updateIndexAccount();
        disk().endOfBatch();
    }

    @Override
    public boolean onDurable(long position) {
        return components
                .executor()
                .callIsolated(
                        () -> {
                            boolean isWaiting = disk().onDurable(position);
                            components.endOfBatchTask().schedule();
                            return isWaiting;
                        },
                        false);
    }

    @Override
    public boolean tick(long nowNanos) {
        components.executor().runIsolated(() -> onTick(nowNanos));
        isDormant = isIdle();
        return !isDormant;
    }

    private boolean isIdle() {
        if (rebuild.isInProgress() || bodyEvictor.isLarge()) {
            return false;
        }
        return leadership != null
                ? leadership.isIdle()
                : mirroring != null && mirroring.core().isStreaming();
    }

    private void onTick(long nowNanos) {
        if (isClosed) {
            return;
        }
        if (rebuild.isInProgress()) {
            rebuild.tick(nowNanos);
            ReplicaSet placement = components.peers().placement();
            if (placement != null && rebuild.canReturnToService(nowNanos)) {
                rebuild.finish();
                assumeRole(placement);
            }
        } else if (leadership != null) {
            leadership.tick(nowNanos);
            processBatch();
        } else if (mirroring != null) {
            mirroring.tick();
            processBatch();
        }
    }

    void reclaim(ReclaimRequest request) {
        if (isClosed) {
            request.dropStream();
        } else if (rebuild.isRecovering()) {
            rebuild.deferReclaim(request);
        } else {
            disk().reclaim(request);
        }
    }

    /** Called when the journal has moved records. See {@link io.leveret.node.journal.ReclaimHandler#onRecordsMoved}. */
    void onRecordsMoved(long[] oldPositions, long[] newPositions, Runnable onDone) {
        if (rebuild.isRecovering()) {
            onDone.run();
        } else {
            disk().onRecordsMoved(oldPositions, newPositions, onDone);
        }
    }

    private void repairBody(BodyReader.Request request) {
        if (leadership != null) {
            leadership.bodyRepairer().repair(request);
        }
    }

    // ---- failures

    /**
     * Takes the replica out of service after one of its tasks has thrown. Other replicas keep running. The task's work
     * has not been acknowledged yet, so no confirm depends on it.
     */
    private void onFailure(Throwable cause) {
        if (rebuild.hasFailed() || isClosed) {
            LOG.debug("queue {} is out of service already", name(), cause);
            return;
        }
        Leadership current = leadership;
        leadership = null;
        isLeading = false;
        successorSelector.reset();
        stopMirroring();
        rebuild.start(cause);
        wake();
        if (current != null) {
            components.executor().runIsolated(unavailableReason() == null ? current::close : current::cancelAndClose);
        }
        disk().close();
        rebuild.recoverState(components.executor(), state().isDurable(), this::onRecovered);
    }

    /** Switches to the state recovered from the journal, since the failed task may have corrupted the old state. */
    private void onRecovered(ReplicaState state) {
        if (isClosed) {
            return;
        }
        components.executor().runIsolated(bodyEvictor::close);
        loop.remove(this);
        components =
                components.withState(state, disk(state, components.context(), generation(), incarnation(), executor()));
        bodyEvictor = new BodyEvictor(components, policy);
        loop.add(this);
        rebuild.onStateRecovered();
        rebuild.drainDeferredReclaims().forEach(this::reclaim);
    }

    /**
     * Returns why the queue is unavailable, or null. It is unavailable if this node leads it, the replica has failed,
     * and no other replica is in sync. May be called from any thread.
     */
    public @Nullable String unavailableReason() {
        return rebuild.unavailableReason();
    }

    /** Returns the reason why this replica is out of service, or null. May be called from any thread. */
    @Nullable
    String failureReason() {
        return rebuild.failureReason();
    }

    // ---- operators and listings

    /** Runs the action on the leader. Returns false if this node does not lead the queue. */
    boolean runOnLeader(Consumer<LeaderCore> action) {
        Leadership current = leadership;
        if (current == null) {
            return false;
        }
        action.accept(current.core());
        components.endOfBatchTask().schedule();
        return true;
    }

    /** Returns the replication progress of the mirrors, or null if this node does not lead the queue. */
    @Nullable
    ReplicationStatus status() {
        return leadership == null ? null : leadership.status();
    }
}
