package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.cluster.replication.core.PlannedMove;
import io.leveret.node.cluster.replication.core.copy.QueueCopyHandler;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives the {@link LeaderCore} and the {@link QueueLeader} of one leadership, and decides when they take publishes and
 * deliver. That depends on the {@link QueueMode}, a {@link PlannedMove}, and whether the node has a majority. Pure; owned
 * by the queue's executor.
 */
public final class LeaderDriver {
    private final LeaderCore core;
    private final QueueLeader queue;
    private final QueueCopyHandler.MessageReader reader;
    private final PlannedMove plannedMove;
    private final BooleanSupplier isDeliveryStopped;

    /** Null until a replication link calls. */
    private @Nullable QueueCopyHandler copyHandler;

    private QueueMode mode;
    private boolean isPaused;

    /** @param isDeliveryStopped whether the node stops and has recorded what was delivered; call {@link #updateServingState} then */
    public LeaderDriver(
            LeaderCore core,
            QueueLeader queue,
            QueueCopyHandler.MessageReader reader,
            QueueMode mode,
            PlannedMove.Timeouts moveTimeouts,
            BooleanSupplier isDeliveryStopped) {
        this.core = core;
        this.queue = queue;
        this.reader = reader;
        this.mode = mode;
        this.isDeliveryStopped = isDeliveryStopped;
        this.plannedMove = new PlannedMove(core, queue, this::updateServingState, moveTimeouts);
    }

    /** @param paused as for {@link #setPaused} */
    public void start(boolean paused) {
        core.start();
        queue.start();
        setPaused(paused);
    }

    public PlannedMove plannedMove() {
        return plannedMove;
    }

    public QueueMode mode() {
        return mode;
    }

    /** The role of the vhost may have changed. */
    public void configure(QueueMode newMode) {
        if (mode != newMode) {
            mode = newMode;
            updateServingState();
        }
    }

    /** The node has no majority, or has it again. */
    public void setPaused(boolean paused) {
        isPaused = paused;
        updateServingState();
    }

    /** Stops or resumes publishes and deliveries. */
    public void updateServingState() {
        core.setRefusingPublishes(isPaused || !plannedMove.mayPublish());
        if (isPaused || mode != QueueMode.SERVING || !plannedMove.mayDeliver() || isDeliveryStopped.getAsBoolean()) {
            queue.pause();
        } else {
            queue.resume();
        }
    }

    /** A nack from a passive queue would drop the dead letters of a queue that has learnt of a promotion first. */
    public void onOriginMessage(OriginMessage.ToLeader message) {
        if (mode == QueueMode.PASSIVE) {
            core.refuse(message);
        } else {
            core.onMessage(message);
        }
    }

    /** See {@link QueueCopyHandler#handle}. */
    public void handleCopyRequest(
            QueueCopyRequest request, AtomicLong budget, long nowNanos, Consumer<QueueCopyResponse> callback) {
        if (copyHandler == null) {
            copyHandler = new QueueCopyHandler(core, queue, reader, this::mode);
        }
        copyHandler.handle(request, budget, nowNanos, callback);
    }

    /** Commits, and answers what waited for that. */
    public void endOfBatch() {
        core.advance();
        queue.onCommitted(core.durable(), core.state().end());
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

    /** The leadership is over. */
    public void close() {
        if (copyHandler != null) {
            copyHandler.close();
        }
        queue.close();
    }
}
