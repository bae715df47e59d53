package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.SuccessorSelector;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.IsolatingExecutor;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local replica of one queue. It leads or mirrors, as the metadata says, and keeps one state throughout:
 *
 * <pre>
 * MIRROR ──this node leads a new epoch──► LEADER ──another epoch──► MIRROR
 *    └────────── a task of the queue failed ──────────► out of service, until its {@link ReplicaRebuild} is over
 *    └────── queue deleted · replica removed or of another generation ──────► CLOSED, its journal stream is dropped
 * </pre>
 *
 * Metadata, messages of peers and origins, the journal and the clock call this class. It passes their inputs to {@link
 * Leadership} or {@link Mirroring}, and ends each batch of inputs once. One executor owns a replica for life.
 */
public final class LocalReplica implements ReplicaLoop.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplica.class);

    private final ReplicaLoop loop;
    private final SuccessorSelector nextLeader;
    private final ReplicaRebuild outage;

    /** After a fault the state is another one. A thread that still sees the former parts finds the same name. */
    private ReplicaComponents parts;

    private final PendingHellos hellos = new PendingHellos();
    private BodyEvictor bodies;
    private QueuePolicy policy;
    private @Nullable Leadership leadership;
    private @Nullable Mirroring mirroring;
    private long lastHello;
    private boolean isClosed;
    private boolean isResting;
    private volatile boolean isLeading;
    private volatile boolean isPlaced;

    /**
     * What a replica begins with.
     *
     * @param generation tells this replica from former ones of the same queue on this node
     * @param isRecovered whether the state was read back from the journal; otherwise the replica begins a new stream
     */
    record InitialState(
            QueueName name,
            long incarnation,
            long generation,
            boolean isAutoDelete,
            ReplicaState state,
            boolean isRecovered,
            QueuePolicy policy) {}

    LocalReplica(InitialState content, ReplicaContext context, ReplicaLoop loop) {
        this.loop = loop;
        this.policy = content.policy();
        IsolatingExecutor executor = new IsolatingExecutor(loop.executor(), this::failed);
        ReplicaState state = content.state();
        ReplicaPeers peers = new ReplicaPeers(context);
        ReplicaDisk disk = disk(state, context, content.generation(), content.incarnation(), executor);
        this.parts = new ReplicaComponents(
                content.name(),
                content.incarnation(),
                content.generation(),
                content.isAutoDelete(),
                context,
                executor,
                state,
                disk,
                new ReplicaLinks(content.incarnation(), executor),
                peers,
                new EndOfBatchTask(executor, this::endOfBatch));
        this.bodies = new BodyEvictor(parts, policy);
        this.nextLeader = new SuccessorSelector(new LeaderProposals(content.incarnation(), context));
        this.outage = new ReplicaRebuild(content.name(), content.incarnation(), content.generation(), context, peers);
        if (!content.isRecovered()) {
            executor.execute(disk::begin);
        }
        executor.execute(() -> loop.add(this));
    }

    private ReplicaDisk disk(ReplicaState state, ReplicaComponents of) {
        return disk(state, of.context(), of.generation(), of.incarnation(), of.executor());
    }

    private ReplicaDisk disk(
            ReplicaState state, ReplicaContext context, long generation, long incarnation, SerialExecutor executor) {
        return new ReplicaDisk(
                context.journal, loop, this, state, generation, incarnation, lost -> executor.run(() -> rescue(lost)));
    }

    public QueueName name() {
        return parts.name();
    }

    public long incarnation() {
        return parts.incarnation();
    }

    long generation() {
        return parts.generation();
    }

    public SerialExecutor executor() {
        return parts.executor();
    }

    ReplicaState state() {
        return parts.state();
    }

    ReplicaComponents parts() {
        return parts;
    }

    ReplicaDisk disk() {
        return parts.disk();
    }

    /** The leadership of that epoch, if this node has it and may serve. Called on the executor. */
    public @Nullable Leadership leading(long epoch) {
        Leadership now = leadership;
        return now != null && now.epoch() == epoch ? now : null;
    }

    /** Whether this node leads the queue, as far as it knows. Any thread. */
    public boolean isLeading() {
        return isLeading;
    }

    /** Whether it has had its first placement, before which it would ignore other replicas. Any thread. */
    boolean isPlaced() {
        return isPlaced;
    }

    // ---- metadata

    /** Newer metadata of this queue, which contains this replica. */
    void placement(ReplicaSet next) {
        parts.executor().assertInside();
        isPlaced = true;
        if (isClosed || !parts.peers().update(next)) {
            return;
        }
        if (outage.isUnderWay()) {
            outage.giveWay();
        } else {
            takePart(next);
        }
    }

    private void takePart(ReplicaSet next) {
        Leadership leading = leadership;
        if (leading != null && !leading.core().placement(next)) {
            stopLeading(leading);
        }
        if (leadership == null && next.leader() == parts.context().self()) {
            lead(next);
        } else if (leadership == null) {
            follow(next);
        }
        passHellos();
        parts.batchEnd().plan();
    }

    private void passHellos() {
        ReplicaSet placement = parts.peers().latest();
        if (placement != null) {
            hellos.passTo(leadership == null ? null : leadership.core(), placement);
        }
    }

    private void lead(ReplicaSet next) {
        Mirroring former = mirroring;
        if (former != null) {
            stopMirroring(former);
        }
        Leadership started = new Leadership(parts, next, policy);
        leadership = started;
        isLeading = true;
        started.start();
    }

    private void stopLeading(Leadership ended) {
        leadership = null;
        isLeading = false;
        nextLeader.ended();
        ended.end();
    }

    private void stopMirroring(Mirroring ended) {
        mirroring = null;
        lastHello = ended.core().hello();
        ended.end();
    }

    private void follow(ReplicaSet next) {
        Mirroring current = mirroring;
        if (current == null) {
            ReplicaSet.Replica self = next.replica(parts.context().self());
            if (self == null) {
                return;
            }
            current = new Mirroring(parts, self.boot(), lastHello);
            mirroring = current;
        }
        current.placement(next);
    }

    /** Policy, arguments or configuration changed. */
    void configure(QueuePolicy changed) {
        parts.executor().assertInside();
        policy = changed;
        bodies.setLazy(changed.isLazy());
        if (leadership != null) {
            leadership.configure(changed);
            parts.batchEnd().plan();
        }
    }

    /**
     * Ends this replica and drops its journal stream.
     *
     * @param isDeleted whether the queue itself was deleted: then its consumers are told
     */
    void close(boolean isDeleted) {
        parts.executor().assertInside();
        if (isClosed) {
            return;
        }
        isClosed = true;
        Leadership leading = leadership;
        if (leading != null) {
            if (isDeleted) {
                leading.queue().end(Subscriber.CancelReason.QUEUE_DELETED);
            }
            stopLeading(leading);
        }
        if (mirroring != null) {
            stopMirroring(mirroring);
        }
        loop.remove(this);
        parts.disk().drop();
        outage.postponed().forEach(ReclaimRequest::forget);
        bodies.close();
    }

    /** The node lost the Raft majority, or has it again. Without a majority a leader neither accepts nor delivers. */
    void pause(boolean isPaused) {
        if (leadership != null) {
            leadership.pause(isPaused);
        }
    }

    // ---- planned moves

    /** The node stops: moves the leadership to another member of the in-sync set, if there is one. */
    void moveAway() {
        if (leadership != null) {
            nextLeader.stop(leadership.plannedMove(), parts.context().clock.nanoTime());
            parts.batchEnd().plan();
        }
    }

    /** Moves the leadership of that epoch to another member of the in-sync set. */
    void moveTo(NodeName to, long epoch) {
        Leadership leading = leading(epoch);
        if (leading != null) {
            nextLeader.to(
                    leading.plannedMove(),
                    parts.context().numbers().number(to),
                    parts.context().clock.nanoTime());
            parts.batchEnd().plan();
        }
    }

    /** Whether this node stops and the leadership has not moved yet. Any thread. */
    boolean isMovingAway() {
        return nextLeader.isStopping();
    }

    // ---- origins and peers

    /** A message of an origin, on this node or another. */
    public void fromOrigin(OriginMessage.ToLeader message) {
        Leadership leading = leadership;
        if (outage.unavailable() != null) {
            outage.refuse(message, parts);
        } else if (leading == null) {
            parts.toOrigin(new OriginMessage.NotLeader(message.channel(), message.epoch(), message.session()));
        } else {
            leading.received(message);
            parts.batchEnd().plan();
        }
    }

    /** Runs the task when the publishes that wait for admission are in the queue, or refused. Called on the executor. */
    public void afterPublishes(Runnable task) {
        if (leadership == null) {
            task.run();
        } else {
            leadership.admission().afterPublishes(task);
        }
    }

    /** Runs a basic.get. It waits for earlier publishes only if they could change its result. Called on the executor. */
    public void runGet(Runnable get) {
        if (hasWaitingPublishes() && isHeadFinal()) {
            get.run();
        } else {
            afterPublishes(get);
        }
    }

    /** Whether a message is ready, and no later publish can overtake or drop it. */
    private boolean isHeadFinal() {
        return leadership != null
                && policy.queue().priorityMax() == 0
                && policy.queue().allows(Long.MAX_VALUE, Long.MAX_VALUE)
                && leadership.queue().counts().ready() > 0;
    }

    /** Called on the executor. */
    public boolean hasWaitingPublishes() {
        return leadership != null && !leadership.admission().isEmpty();
    }

    /** A message of another replica. */
    void fromReplica(PeerLink link, int node, ReplicaMessage message) {
        if (!useLink(link, node)) {
            return;
        }
        if (message instanceof ReplicaMessage.Hello hello) {
            hellos.put(node, hello);
            passHellos();
        } else if (leadership != null && message instanceof ReplicaMessage.ToLeader toLeader) {
            leadership.core().received(node, toLeader);
        } else if (mirroring != null) {
            mirroring.received(node, message);
        }
        parts.batchEnd().plan();
    }

    /** There is a link to the node. */
    void connected(PeerLink link, int node) {
        useLink(link, node);
    }

    private boolean useLink(PeerLink link, int node) {
        return parts.links().use(link, node, this::lost, this::found);
    }

    private void found(int node) {
        if (mirroring != null) {
            mirroring.core().connected(node);
            parts.batchEnd().plan();
        }
    }

    void disconnected(PeerLink link, int node) {
        if (parts.links().forget(link, node)) {
            lost(node);
        }
    }

    private void lost(int node) {
        hellos.forget(node);
        if (leadership != null) {
            leadership.disconnected(node);
        }
        if (mirroring != null) {
            mirroring.disconnected(node);
        }
        parts.batchEnd().plan();
    }

    // ---- batches, disk and time

    private void endOfBatch() {
        wake();
        advance();
    }

    private void wake() {
        if (isResting && !isClosed) {
            isResting = false;
            loop.wake(this);
        }
    }

    private void advance() {
        if (isClosed || outage.isReadingBack()) {
            return;
        }
        boolean isPagingBehind = bodies.trim(mirroring != null);
        if (leadership != null) {
            leadership.core().holdTransientAnswers(isPagingBehind);
            leadership.endOfBatch();
            if (leadership.plannedMove().isUnderWay()) {
                nextLeader.advance(
                        leadership.plannedMove(), parts.context().clock.nanoTime());
            }
        } else if (mirroring != null && !isPagingBehind) {
            mirroring.endOfBatch();
        }
        disk().endOfBatch();
    }

    @Override
    public boolean durable(long position) {
        return parts.executor()
                .ask(
                        () -> {
                            boolean isWaiting = disk().durable(position);
                            parts.batchEnd().plan();
                            return isWaiting;
                        },
                        false);
    }

    @Override
    public boolean tick(long nowNanos) {
        parts.executor().call(() -> ticked(nowNanos));
        isResting = isIdle();
        return !isResting;
    }

    private boolean isIdle() {
        if (outage.isUnderWay() || bodies.isLarge()) {
            return false;
        }
        return leadership != null
                ? leadership.isIdle()
                : mirroring != null && mirroring.core().isStreaming();
    }

    private void ticked(long nowNanos) {
        if (isClosed) {
            return;
        }
        if (outage.isUnderWay()) {
            outage.tick(nowNanos);
            ReplicaSet placement = parts.peers().latest();
            if (placement != null && outage.isOver(nowNanos)) {
                outage.end();
                takePart(placement);
            }
        } else if (leadership != null) {
            leadership.tick(nowNanos);
            advance();
        } else if (mirroring != null) {
            mirroring.tick();
            advance();
        }
    }

    void release(ReclaimRequest release) {
        if (isClosed) {
            release.forget();
        } else if (outage.isReadingBack()) {
            outage.postpone(release);
        } else {
            disk().release(release);
        }
    }

    /** The journal has copied records of this replica. See {@link io.leveret.node.journal.ReclaimHandler#moved}. */
    void moved(long[] from, long[] to, Runnable done) {
        if (outage.isReadingBack()) {
            done.run();
        } else {
            disk().moved(from, to, done);
        }
    }

    private void rescue(BodyReader.Request damaged) {
        if (leadership != null) {
            leadership.lost().rescue(damaged);
        }
    }

    // ---- faults

    /**
     * A task of this queue has broken an invariant. The replica stops, and the node goes on with all others. What the
     * task was doing has not been answered, so nothing that was confirmed depends on it.
     */
    private void failed(Throwable why) {
        if (outage.isBroken() || isClosed) {
            LOG.debug("queue {} is out of service already", name(), why);
            return;
        }
        Leadership leading = leadership;
        leadership = null;
        isLeading = false;
        nextLeader.ended();
        if (mirroring != null) {
            stopMirroring(mirroring);
        }
        outage.begin(why);
        wake();
        if (leading != null) {
            parts.executor().call(outOfService() == null ? leading::end : leading::endWithoutSuccessor);
        }
        disk().end();
        outage.readBack(parts.executor(), state().isDurable(), this::readBack);
    }

    /** The journal has told what this replica has. The state in memory may be half changed by the task that failed. */
    private void readBack(ReplicaState state) {
        if (isClosed) {
            return;
        }
        parts.executor().call(bodies::close);
        loop.remove(this);
        parts = parts.with(state, disk(state, parts));
        bodies = new BodyEvictor(parts, policy);
        loop.add(this);
        outage.hasReadBack();
        outage.postponed().forEach(this::release);
    }

    /**
     * Why nobody can use the queue: this node leads it, a fault has broken it, and no other replica is in sync. Null
     * for any other queue. Any thread.
     */
    public @Nullable String outOfService() {
        return outage.unavailable();
    }

    /** Why this replica takes no part, whether it leads or not; null while it is in service. Any thread. */
    @Nullable
    String fault() {
        return outage.reason();
    }

    // ---- operators and listings

    /** @return false when this node does not lead the queue */
    boolean atLeader(Consumer<LeaderCore> act) {
        Leadership leading = leadership;
        if (leading == null) {
            return false;
        }
        act.accept(leading.core());
        parts.batchEnd().plan();
        return true;
    }

    /** How far the mirrors are, or null when this node does not lead the queue. */
    @Nullable
    ReplicationStatus status() {
        return leadership == null ? null : leadership.status();
    }
}
