package io.leveret.node.cluster.replication.leader;

import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.DuplicateSettings;
import io.leveret.node.broker.queue.PublishOutcome;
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

    private QueueStore store;

    /** Serves a passive cluster's requests to copy this queue. Created on the first request. */
    private @Nullable QueueCopyHandler copyHandler;

    public LeaderDriver(
            LeaderCore core,
            Function<ServingState, QueueLeader> queueFactory,
            QueueCopyHandler.MessageReader reader,
            PlannedMove.Timeouts moveTimeouts) {
        serving.set(Reason.UNOPENED, !core.placement().isOpened());
        core.blockJoinsWhile(() -> !serving.allows(Operation.JOIN));
        this.core = core;
        this.queue = queueFactory.apply(serving);
        this.store = new QueueStore(queue);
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

    public LeaderCore core() {
        return core;
    }

    /** Returns a {@link CompactedQueue} if the queue is compacted, and its vhost is active. */
    public QueueStore store() {
        return store;
    }

    void setStore(QueueStore newStore) {
        store = newStore;
    }

    public QueueLeader queue() {
        return queue;
    }

    public PlannedMove plannedMove() {
        return plannedMove;
    }

    /** Called when the vhost may have switched between active and passive. */
    public void configure(QueueMode mode) {
        // Add before removing, so that no listener finds the queue serving between the two.
        if (mode == QueueMode.PAUSED) {
            serving.set(Reason.SWITCHOVER, true);
        }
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
        boolean mustDefer = message instanceof OriginMessage.Publish publish && store.mustDefer(publish.message());
        if (serving.allows(Operation.PUBLISH) && !mustDefer) {
            core.onMessage(message);
        } else {
            core.refuse(message);
        }
    }

    /** Nacks a publish that has waited beyond its deadline, unless the queue has accepted it before. */
    public void shed(OriginMessage.Publish publish) {
        serving.set(Reason.SHEDDING, true);
        onOriginMessage(publish);
        serving.set(Reason.SHEDDING, false);
    }

    /** Implements {@code LeaderOutput.accept}. */
    public @Nullable MessageId accept(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        if (!serving.allows(Operation.ACCEPT)) {
            queue.ledger().onDeclined(MessageOutcome.OVERLOADED, message);
            return null;
        }
        return store.publish(message, publishId, floor, isResent);
    }

    /** Returns why {@link #accept} has just refused this message. */
    public PublishOutcome explainRefusal(Message message) {
        return serving.allows(Operation.ACCEPT) ? store.explainRefusal(message) : PublishOutcome.OVERLOADED;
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
        store.compact();
        core.advance();
        queue.setMergePossible(core.isFrozen());
        queue.onCommitted(core.committed(), core.durable(), core.state().end());
        if (copyHandler != null) {
            copyHandler.endOfBatch();
        }
        store.endOfBatch();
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
