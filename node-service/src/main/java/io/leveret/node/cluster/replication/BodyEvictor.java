package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.ResidentBodies;

/**
 * Keeps the bodies that one replica has in memory within its share of the budget. Those of transient messages go to the
 * journal first. Owned by the queue's executor.
 */
final class BodyEvictor {
    private static final long MAX_PAGE_OUT_BYTES = 1 << 20;
    /** After a batch that pages out this much, more may be left. */
    private static final long BACKLOG_THRESHOLD_BYTES = 256 << 10;

    private final ReplicaComponents replica;
    private final ResidentBodies bodies;
    private final CoalescingTimer.Task delayedEviction;
    private long lastPagedPosition = LiveMessage.NO_POSITION;

    BodyEvictor(ReplicaComponents replica, QueuePolicy policy) {
        this.replica = replica;
        this.bodies = new ResidentBodies(
                replica.state().queue().live(), replica.context().memoryBudget, replica.disk()::isOnDisk);
        this.delayedEviction = replica.disk()
                .loop()
                .shortDelay()
                .newTask(replica.executor().withErrorHandling(this::scheduleEviction));
        bodies.setLazy(policy.isLazy());
    }

    void setLazy(boolean isLazy) {
        bodies.setLazy(isLazy);
    }

    /**
     * Called at the end of each batch.
     *
     * @return whether transient messages arrive faster than they are paged out. Their answers must then wait, because
     *     nothing else slows their publishers down. Another batch follows soon.
     */
    boolean evict(boolean isMirror) {
        bodies.setDurableMirror(isMirror && replica.state().isDurable());
        bodies.trim();
        if (!bodies.isOverLimit() || isAllJournalled()) {
            return false;
        }
        // A journal that cannot keep up would hold the same bodies in memory once more.
        if (replica.disk().isCongested()) {
            delayedEviction.schedule();
            return true;
        }
        boolean isBehind = pageOut() >= BACKLOG_THRESHOLD_BYTES;
        if (isBehind) {
            replica.executor().execute(this::scheduleEviction);
        } else if (lastPagedPosition != LiveMessage.NO_POSITION
                && !replica.disk().isOnDisk(lastPagedPosition)) {
            delayedEviction.schedule();
        }
        return isBehind;
    }

    private boolean isAllJournalled() {
        LiveMessages live = replica.state().queue().live();
        return replica.state().isDurable() && live.persistentCount() == live.count();
    }

    /** @return the bytes that were paged out */
    private long pageOut() {
        long bytes = 0;
        for (LiveMessage each : bodies.nextUnjournalled(MAX_PAGE_OUT_BYTES)) {
            Message message = each.message();
            // A persistent message of a durable queue is on its way to the journal already.
            if (message != null && !(replica.state().isDurable() && each.isPersistent())) {
                lastPagedPosition = replica.disk().pageOut(each, message);
                bytes += message.memoryBytes();
            }
        }
        return bytes;
    }

    private void scheduleEviction() {
        replica.endOfBatchTask().schedule();
    }

    /** Whether the share of this replica may shrink when other queues grow. */
    boolean isLarge() {
        return bodies.isLarge();
    }

    void close() {
        bodies.close();
    }
}
