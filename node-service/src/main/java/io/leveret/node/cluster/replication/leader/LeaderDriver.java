package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.queue.DuplicateSettings;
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
 * Drives the {@link LeaderCore} and {@link QueueLeader} while this node leads a queue. Decides when they accept
 * publishes and deliver, based on the {@link QueueMode}, any {@link PlannedMove}, and whether the node has a majority.
 * Deterministic; owned by the queue's executor.
 */
public final class LeaderDriver {
    private final LeaderCore core;
    private final QueueLeader queue;
    private final QueueCopyHandler.MessageReader reader;
    private final PlannedMove plannedMove;
    private final BooleanSupplier isDeliveryStopped;

    /** Serves a passive cluster's requests to copy this queue. Created on the first request. */
    private @Nullable QueueCopyHandler copyHandler;

    private QueueMode mode;
    private boolean isPaused;

    /**
     * @param isDeliveryStopped whether deliveries have stopped for a node shutdown; call {@link #updateServingState}
     *     when it changes
     */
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

    /** @param paused see {@link #setPaused} */
    public void start(boolean paused, DuplicateSettings duplicates) {
        core.start();
        queue.configure(duplicates);
        queue.start();
        setPaused(paused);
    }

    public PlannedMove plannedMove() {
        return plannedMove;
    }

    public QueueMode mode() {
        return mode;
    }

    /** Called when the vhost may have switched between active and passive. */
    public void configure(QueueMode newMode) {
        if (mode != newMode) {
            mode = newMode;
            updateServingState();
        }
    }

    /** Pauses the leader when the node loses the majority, and resumes it afterwards. */
    public void setPaused(boolean paused) {
        isPaused = paused;
        updateServingState();
    }

    /** Stops or resumes publishes and deliveries according to the current state. */
    public void updateServingState() {
        core.setRefusingPublishes(isPaused || !plannedMove.mayPublish());
        if (isPaused || mode != QueueMode.SERVING || !plannedMove.mayDeliver() || isDeliveryStopped.getAsBoolean()) {
            queue.stopServing();
        } else {
            queue.startServing();
        }
    }

    /**
     * Handles a message from a publisher's node. A queue in a passive vhost has the sender retry. A nack would lose the
     * dead letters from a queue that has already applied the vhost's promotion to active.
     */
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
