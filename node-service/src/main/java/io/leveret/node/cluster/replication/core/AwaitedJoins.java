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
    private ReplicaSet previousPlacement;
    /** The awaited nodes; null while enough replicas are in sync. */
    private @Nullable List<Integer> awaitedNodes;

    private @Nullable Long waitStartNanos;

    AwaitedJoins(InSyncSet inSync) {
        this.inSync = inSync;
        this.previousPlacement = inSync.placement();
    }

    /** Must be called whenever the placement or the number of needed replicas changes. */
    void update(int requiredInSync) {
        ReplicaSet placement = inSync.placement();
        if (placement.inSyncCount() >= requiredInSync) {
            awaitedNodes = null;
            waitStartNanos = null;
        } else if (awaitedNodes == null) {
            awaitedNodes = placement.replicas().stream()
                    .filter(replica -> !replica.isInSync() && !previousPlacement.isInSync(replica.node()))
                    .map(ReplicaSet.Replica::node)
                    .toList();
        }
        previousPlacement = placement;
    }

    void tick(long nowNanos, long deadlineNanos) {
        if (awaitedNodes == null) {
            return;
        }
        if (waitStartNanos == null) {
            waitStartNanos = nowNanos;
        } else if (nowNanos - waitStartNanos >= deadlineNanos) {
            awaitedNodes = List.of();
        }
    }

    /** Whether the awaited mirrors can still bring the in-sync set to this size. */
    boolean canReach(int requiredInSync) {
        return awaitedNodes != null
                && inSync.placement().inSyncCount()
                                + awaitedNodes.stream().filter(this::mayJoin).count()
                        >= requiredInSync;
    }

    private boolean mayJoin(int node) {
        ReplicaSet.Replica replica = inSync.placement().replica(node);
        MirrorSession session = inSync.session(node);
        boolean needsManualSync =
                session != null && session.isCompared && !session.missingIds.isEmpty() && !session.isSynchronising;
        return replica != null && replica.isLive() && !replica.isInSync() && !replica.isAbandoned() && !needsManualSync;
    }
}
