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
    private final BooleanSupplier areDeliveriesEnded;

    /** Null until a replication link calls. */
    private @Nullable QueueCopyHandler copies;

    private QueueMode mode;
    private boolean isPaused;

    /** @param areDeliveriesEnded whether the node stops and has recorded what was delivered; call {@link #serve} then */
    public LeaderDriver(
            LeaderCore core,
            QueueLeader queue,
            QueueCopyHandler.MessageReader reader,
            QueueMode mode,
            PlannedMove.Timeouts moveTimes,
            BooleanSupplier areDeliveriesEnded) {
        this.core = core;
        this.queue = queue;
        this.reader = reader;
        this.mode = mode;
        this.areDeliveriesEnded = areDeliveriesEnded;
        this.plannedMove = new PlannedMove(core, queue, this::serve, moveTimes);
    }

    /** @param isPausedNow as for {@link #pause} */
    public void start(boolean isPausedNow) {
        core.start();
        queue.start();
        pause(isPausedNow);
    }

    public PlannedMove plannedMove() {
        return plannedMove;
    }

    public QueueMode mode() {
        return mode;
    }

    /** The role of the vhost may have changed. */
    public void configure(QueueMode next) {
        if (mode != next) {
            mode = next;
            serve();
        }
    }

    /** The node has no majority, or has it again. */
    public void pause(boolean isPausedNow) {
        isPaused = isPausedNow;
        serve();
    }

    /** Stops or resumes publishes and deliveries. */
    public void serve() {
        core.refusePublishes(isPaused || !plannedMove.mayPublish());
        if (isPaused || mode != QueueMode.SERVING || !plannedMove.mayDeliver() || areDeliveriesEnded.getAsBoolean()) {
            queue.pause();
        } else {
            queue.resume();
        }
    }

    /** A nack from a passive queue would drop the dead letters of a queue that has learnt of a promotion first. */
    public void received(OriginMessage.ToLeader message) {
        if (mode == QueueMode.PASSIVE) {
            core.refuse(message);
        } else {
            core.received(message);
        }
    }

    /** See {@link QueueCopyHandler#call}. */
    public void copy(QueueCopyRequest call, AtomicLong budget, long nowNanos, Consumer<QueueCopyResponse> then) {
        if (copies == null) {
            copies = new QueueCopyHandler(core, queue, reader, this::mode);
        }
        copies.call(call, budget, nowNanos, then);
    }

    /** Commits, and answers what waited for that. */
    public void endOfBatch() {
        core.advance();
        queue.committed(core.durable(), core.state().end());
        if (copies != null) {
            copies.endOfBatch();
        }
    }

    public void tick(long nowNanos) {
        core.tick(nowNanos);
        if (copies != null) {
            copies.tick(nowNanos);
        }
    }

    /** The leadership is over. */
    public void end() {
        if (copies != null) {
            copies.end();
        }
        queue.close();
    }
}
