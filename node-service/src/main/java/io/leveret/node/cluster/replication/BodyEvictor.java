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
    private static final long PAGED_BYTES_AT_ONCE = 1 << 20;
    /** After a batch that pages out this much, more may be left. */
    private static final long BEHIND_BYTES = 256 << 10;

    private final ReplicaComponents replica;
    private final ResidentBodies bodies;
    private final CoalescingTimer.Task later;
    private long pagedPosition = LiveMessage.NO_POSITION;

    BodyEvictor(ReplicaComponents replica, QueuePolicy policy) {
        this.replica = replica;
        this.bodies =
                new ResidentBodies(replica.state().queue().live(), replica.context().budget, replica.disk()::isOnDisk);
        this.later = replica.disk().loop().soon().task(replica.executor().contained(this::planTrim));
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
    boolean trim(boolean isMirror) {
        bodies.setUnread(isMirror && replica.state().isDurable());
        bodies.trim();
        if (!bodies.isOver() || isAllJournalled()) {
            return false;
        }
        // A journal that cannot keep up would hold the same bodies in memory once more.
        if (replica.disk().isCongested()) {
            later.plan();
            return true;
        }
        boolean isBehind = page() >= BEHIND_BYTES;
        if (isBehind) {
            replica.executor().execute(this::planTrim);
        } else if (pagedPosition != LiveMessage.NO_POSITION && !replica.disk().isOnDisk(pagedPosition)) {
            later.plan();
        }
        return isBehind;
    }

    private boolean isAllJournalled() {
        LiveMessages live = replica.state().queue().live();
        return replica.state().isDurable() && live.persistentCount() == live.count();
    }

    /** @return the bytes that were paged out */
    private long page() {
        long bytes = 0;
        for (LiveMessage each : bodies.unplaced(PAGED_BYTES_AT_ONCE)) {
            Message message = each.message();
            // A persistent message of a durable queue is on its way to the journal already.
            if (message != null && !(replica.state().isDurable() && each.isPersistent())) {
                pagedPosition = replica.disk().page(each, message);
                bytes += message.memoryBytes();
            }
        }
        return bytes;
    }

    private void planTrim() {
        replica.batchEnd().plan();
    }

    /** Whether the share of this replica may shrink when other queues grow. */
    boolean isLarge() {
        return bodies.isLarge();
    }

    void close() {
        bodies.close();
    }
}
