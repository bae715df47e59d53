package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.RequeueState;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MirrorSession;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.storage.CoalescingTimer;
import io.leveret.node.cluster.replication.storage.ReplicaLoop;
import java.util.List;

/**
 * Decides when a leader flushes its {@link MirrorStreams}: at the end of the batch if a client may be waiting, and
 * otherwise after a delay, so that more events share a frame. Owned by the queue's executor.
 */
final class FlushScheduler {
    private final MirrorStreams streams;
    private final LeaderCore core;
    private final ServingState serving;
    private final ReplicaLoop loop;
    private final CoalescingTimer.Task delayedFlush;
    private final CoalescingTimer.Task lazyCommitPoint;

    /** Whether a client may be waiting for an event of this batch. Consumer acks only set this in a transaction. */
    private boolean needsImmediateFlush;
    /** Whether this batch needs an fsync on every replica. Transient traffic must not hasten those of other queues. */
    private boolean isPersistentPublishPending;
    /** Whether the publish that is being handled may linger. */
    private boolean isLingering;

    FlushScheduler(ReplicaComponents replica, MirrorStreams streams, LeaderDriver driver) {
        this.streams = streams;
        this.core = driver.core();
        this.serving = driver.serving();
        this.loop = replica.disk().loop();
        this.delayedFlush = loop.shortDelay().newTask(replica.executor().withErrorHandling(this::flushAll));
        this.lazyCommitPoint =
                loop.longDelay().newTask(replica.executor().withErrorHandling(this::sendCommitPointIfIdle));
    }

    void setLingering(boolean isLingering) {
        this.isLingering = isLingering;
    }

    /** Whether no client waits for the record, so that it may share a frame and an fsync with the next publish. */
    boolean isDeferrable(ReplicaRecord record) {
        return record instanceof ReplicaRecord.Queued queued
                && ((queued.event() instanceof QueueEvent.Requeued requeued
                                && requeued.state().dueAtMillis() == RequeueState.NOT_DELAYED)
                        || (isLingering && queued.event() instanceof QueueEvent.Published)
                        || (queued.event() instanceof QueueEvent.Settled settled
                                && (settled.reason() == QueueEvent.Reason.ACKED
                                        || settled.reason() == QueueEvent.Reason.DEAD_LETTERED)));
    }

    void onEvent(ReplicaRecord.Event event) {
        if (isDeferrable(event)) {
            delayedFlush.schedule();
        } else {
            Message message = ReplicaRecordCodec.messageOf(event);
            isPersistentPublishPending |=
                    message != null && message.isPersistent() && core.state().isDurable();
            flushAtEndOfBatch();
        }
    }

    void flushAtEndOfBatch() {
        needsImmediateFlush = true;
    }

    void onCommitted(List<MirrorSession> sessions) {
        streams.onCommitted(sessions);
        (streams.isCommitPointUrgent() ? delayedFlush : lazyCommitPoint).schedule();
    }

    void endOfBatch() {
        if (needsImmediateFlush) {
            needsImmediateFlush = false;
            streams.flush();
            if (isPersistentPublishPending) {
                isPersistentPublishPending = false;
                loop.onUrgentFlush();
            }
        }
    }

    /** While events keep flowing, the next frame carries the commit point, which saves a wake-up on each mirror. */
    private void sendCommitPointIfIdle() {
        if (streams.pollActivity()) {
            lazyCommitPoint.schedule();
        } else {
            delayedFlush.schedule();
        }
    }

    private void flushAll() {
        if (!serving.has(Reason.CLOSED)) {
            streams.flushAll();
        }
    }
}
