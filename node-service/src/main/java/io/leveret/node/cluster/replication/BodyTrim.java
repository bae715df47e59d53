package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.LiveMessage;
import io.leveret.node.broker.queue.ResidentBodies;
import java.util.List;

/**
 * Keeps the bodies that one replica has in memory within its share of the budget. Those of transient messages go to the
 * journal first. Owned by the queue's executor.
 */
final class BodyTrim {
    private static final long PAGED_BYTES_AT_ONCE = 1 << 20;

    private final ReplicaParts replica;
    private final ResidentBodies bodies;

    BodyTrim(ReplicaParts replica, QueuePolicy policy) {
        this.replica = replica;
        this.bodies =
                new ResidentBodies(replica.state().queue().live(), replica.context().budget, replica.disk()::isOnDisk);
        bodies.setLazy(policy.isLazy());
    }

    void setLazy(boolean isLazy) {
        bodies.setLazy(isLazy);
    }

    /** Called at the end of each batch. */
    void trim(boolean isMirror) {
        bodies.setUnread(isMirror && replica.state().isDurable());
        bodies.trim();
        // A journal that cannot keep up would hold the same bodies in memory once more.
        if (bodies.isOver() && !replica.disk().isCongested()) {
            List<LiveMessage> unplaced = bodies.unplaced(PAGED_BYTES_AT_ONCE);
            for (LiveMessage each : unplaced) {
                // A persistent message of a durable queue is on its way to the journal already.
                boolean isJournalled = replica.state().isDurable() && each.isPersistent();
                if (each.message() != null && !isJournalled) {
                    replica.disk().page(each, each.message());
                }
            }
        }
    }

    /** Whether the share of this replica may shrink when other queues grow. */
    boolean isLarge() {
        return bodies.isLarge();
    }

    void close() {
        bodies.close();
    }
}
