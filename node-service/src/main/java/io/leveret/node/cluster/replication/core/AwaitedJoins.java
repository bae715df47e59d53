package io.leveret.node.cluster.replication.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether publishes wait for a mirror to catch up, instead of being nacked, while too few replicas are in sync.
 * They wait, up to the mirror ack deadline, only for live mirrors that were out of sync before the in-sync set became
 * too small. Such a mirror may merely be in the backoff after an eviction, possibly by an earlier leader.
 * Deterministic. Owned by one {@link LeaderCore}.
 */
final class AwaitedJoins {
    private final InSyncSet inSync;

    /** The placement at the last {@link #update}. */
    private ReplicaSet previousPlacement;
    /** The nodes being waited for, or null while enough replicas are in sync. */
    private @Nullable List<Integer> awaited;

    private @Nullable Long waitStartNanos;

    AwaitedJoins(InSyncSet inSync) {
        this.inSync = inSync;
        this.previousPlacement = inSync.placement();
    }

    /** Must be called whenever the placement or the required number of in-sync replicas changes. */
    void update(int required) {
        ReplicaSet placement = inSync.placement();
        if (placement.inSyncCount() >= required) {
            awaited = null;
            waitStartNanos = null;
        } else if (awaited == null) {
            awaited = placement.replicas().stream()
                    .filter(replica -> !replica.isInSync() && !previousPlacement.isInSync(replica.node()))
                    .map(ReplicaSet.Replica::node)
                    .toList();
        }
        previousPlacement = placement;
    }

    void tick(long nowNanos, long deadlineNanos) {
        if (awaited == null) {
            return;
        }
        if (waitStartNanos == null) {
            waitStartNanos = nowNanos;
        } else if (nowNanos - waitStartNanos >= deadlineNanos) {
            awaited = List.of();
        }
    }

    /** Returns whether the awaited mirrors can still bring the in-sync set up to the required size. */
    boolean canReach(int required) {
        return awaited != null
                && inSync.placement().inSyncCount()
                                + awaited.stream().filter(this::mayJoin).count()
                        >= required;
    }

    private boolean mayJoin(int node) {
        ReplicaSet.Replica replica = inSync.placement().replica(node);
        MirrorSession session = inSync.session(node);
        boolean needsManualSync =
                session != null && session.isCompared && !session.missingIds.isEmpty() && !session.isSynchronising;
        return replica != null && replica.isLive() && !replica.isInSync() && !replica.isAbandoned() && !needsManualSync;
    }
}
