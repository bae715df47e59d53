package io.leveret.node.cluster.replication.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether publishes wait for a join, instead of being nacked, while too few replicas are in sync. They wait for the
 * live mirrors that were already outside the in-sync set when the shortage began, because those may only have been held back.
 * This needs no knowledge of the eviction, which an earlier leader may have made. The wait ends at the mirror deadline.
 *
 * <p>Deterministic, no I/O. Owned by one {@link LeaderCore}.
 */
final class AwaitedJoins {
    private final InSyncSet inSync;

    /** The placement at the last {@link #update}. */
    private ReplicaSet previous;
    /** The awaited nodes; null while enough replicas are in sync. */
    private @Nullable List<Integer> awaited;

    private @Nullable Long sinceNanos;

    AwaitedJoins(InSyncSet inSync) {
        this.inSync = inSync;
        this.previous = inSync.placement();
    }

    /** Must be called whenever the placement or the number of needed replicas changes. */
    void update(int needed) {
        ReplicaSet placement = inSync.placement();
        if (placement.inSyncCount() >= needed) {
            awaited = null;
            sinceNanos = null;
        } else if (awaited == null) {
            awaited = placement.replicas().stream()
                    .filter(each -> !each.isInSync() && !previous.isInSync(each.node()))
                    .map(ReplicaSet.Replica::node)
                    .toList();
        }
        previous = placement;
    }

    void tick(long nowNanos, long deadlineNanos) {
        if (awaited == null) {
            return;
        }
        if (sinceNanos == null) {
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos >= deadlineNanos) {
            awaited = List.of();
        }
    }

    /** Whether the awaited mirrors can still bring the in-sync set to this size. */
    boolean canReach(int needed) {
        return awaited != null
                && inSync.placement().inSyncCount()
                                + awaited.stream().filter(this::mayJoin).count()
                        >= needed;
    }

    private boolean mayJoin(int node) {
        ReplicaSet.Replica replica = inSync.placement().replica(node);
        MirrorSession session = inSync.session(node);
        boolean needsManualSync =
                session != null && session.isCompared && !session.missing.isEmpty() && !session.isSynchronising;
        return replica != null && replica.isLive() && !replica.isInSync() && !replica.isAbandoned() && !needsManualSync;
    }
}
