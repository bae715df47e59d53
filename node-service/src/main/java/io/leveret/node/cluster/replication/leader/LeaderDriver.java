package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.PlannedMove;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.cluster.replication.core.copy.QueueCopyHandler;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Drives the {@link LeaderCore} and {@link QueueLeader} while this node leads a queue. Owns the
 * {@link ServingState}, which says when they hold back. Deterministic; owned by the queue's executor.
 */
public final class LeaderDriver {
    private final ServingState serving = new ServingState();
    private final LeaderCore core;
    private final QueueLeader queue;
    private final QueueCopyHandler.MessageReader reader;
    private final PlannedMove plannedMove;

    /** Serves a passive cluster's requests to copy this queue. Created on the first request. */
    private @Nullable QueueCopyHandler copyHandler;

    public LeaderDriver(
            LeaderCore core,
            Function<ServingState, QueueLeader> queueFactory,
            QueueCopyHandler.MessageReader reader,
            PlannedMove.Timeouts moveTimeouts) {
        serving.set(Reason.UNOPENED, !core.placement().isOpened());
        this.core = core;
        this.queue = queueFactory.apply(serving);
        this.reader = reader;
        this.plannedMove = new PlannedMove(core, queue, serving, moveTimeouts);
    }

    public void start(DuplicateSettings duplicates) {
        core.start();
        queue.configure(duplicates);
        queue.start();
    }

    public ServingState serving() {
        return serving;
    }

    public QueueLeader queue() {
        return queue;
    }

    public PlannedMove plannedMove() {
        return plannedMove;
    }

    /** Called when the vhost may have switched between active and passive. */
    public void configure(QueueMode mode) {
        serving.set(Reason.PASSIVE, mode == QueueMode.PASSIVE);
        serving.set(Reason.SWITCHOVER, mode == QueueMode.PAUSED);
    }

    /** See {@link LeaderCore#updatePlacement}. */
    public boolean updatePlacement(ReplicaSet placement) {
        boolean isLeading = core.updatePlacement(placement);
        serving.set(Reason.UNOPENED, !core.placement().isOpened());
        return isLeading;
    }

    /**
     * Handles a message from a publisher's node, or has that node retry it. A nack would lose the dead letters from a
     * queue that has already applied the promotion of a passive vhost.
     */
    public void onOriginMessage(OriginMessage.ToLeader message) {
        if (serving.allows(Operation.PUBLISH)) {
            core.onMessage(message);
        } else {
            core.refuse(message);
        }
    }

    /** See {@link QueueCopyHandler#handle}. */
    public void handleCopyRequest(
            QueueCopyRequest request, AtomicLong budget, long nowNanos, Consumer<QueueCopyResponse> callback) {
        if (copyHandler == null) {
            copyHandler = new QueueCopyHandler(core, queue, reader, serving);
        }
        copyHandler.handle(request, budget, nowNanos, callback);
    }

    /** Advances the commit point, and completes the requests that were waiting for it. */
    public void endOfBatch() {
        core.advance();
        queue.onCommitted(core.committed(), core.durable(), core.state().end());
        if (copyHandler != null) {
            copyHandler.endOfBatch();
        }
    }

    public void tick(long nowNanos) {
        core.tick(nowNanos);
        if (copyHandler != null) {
            copyHandler.tick(nowNanos);
        }
    }

    /** Called when the leadership ends. */
    public void close() {
        if (copyHandler != null) {
            copyHandler.close();
        }
        queue.close();
    }
}
