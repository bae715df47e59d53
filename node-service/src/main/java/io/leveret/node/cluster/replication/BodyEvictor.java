package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.broker.queue.core.ResidentBodies;
import io.leveret.node.cluster.replication.context.QueuePolicy;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.storage.CoalescingTimer;

/**
 * Keeps one replica's in-memory message bodies within its share of the memory budget. Transient messages are paged out
 * to the journal before they are evicted. Owned by the queue's executor.
 */
final class BodyEvictor {
    private static final long MAX_PAGE_OUT_BYTES = 1 << 20;
    /** If one eviction pass writes this many bytes to disk, paging is considered to be falling behind. */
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
     * Evicts message bodies if the replica is over its memory budget. Returns true, and schedules another pass, if
     * transient messages arrive faster than they are paged out. Their confirms must then be delayed, because nothing
     * else throttles their publishers.
     */
    boolean evict(boolean isMirror) {
        bodies.setDurableMirror(isMirror && replica.state().isDurable());
        bodies.trim();
        if (!bodies.isOverLimit() || isAllJournalled()) {
            return false;
        }
        // Paging to a congested journal would only keep the same bodies in its write buffer.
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

    /** Pages out transient messages, and returns their total size. */
    private long pageOut() {
        long bytes = 0;
        for (LiveMessage entry : bodies.nextUnjournalled(MAX_PAGE_OUT_BYTES)) {
            Message message = entry.message();
            // A persistent message of a durable queue is already being written to the journal.
            if (message != null && !(replica.state().isDurable() && entry.isPersistent())) {
                lastPagedPosition = replica.disk().pageOut(entry, message);
                bytes += message.memoryBytes();
            }
        }
        return bytes;
    }

    private void scheduleEviction() {
        replica.endOfBatchTask().schedule();
    }

    /** Whether this replica holds enough bodies in memory that it may have to evict some when other queues grow. */
    boolean isLarge() {
        return bodies.isLarge();
    }

    void close() {
        bodies.close();
    }
}
