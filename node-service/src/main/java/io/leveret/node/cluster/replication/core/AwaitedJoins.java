package io.leveret.node.cluster.replication.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether publishes wait for a mirror to join, instead of being nacked, while too few replicas are in sync.
 * They wait for live mirrors that were already out of sync when the shortage started, because those may only be in an
 * eviction backoff. This works even if an earlier leader evicted them. The wait ends at the mirror deadline.
 *
 * <p>Deterministic. Owned by one {@link LeaderCore}.
 */
final class AwaitedJoins {
    private final InSyncSet inSync;

    /** The placement at the last {@link #update}. */
    private ReplicaSet previousPlacement;
    /** The nodes being waited for, or null while enough replicas are in sync. */
    private @Nullable List<Integer> awaitedNodes;

    private @Nullable Long waitStartNanos;

    AwaitedJoins(InSyncSet inSync) {
        this.inSync = inSync;
        this.previousPlacement = inSync.placement();
    }

    /** Must be called whenever the placement or the required number of in-sync replicas changes. */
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

    /** Returns whether the awaited mirrors can still bring the in-sync set up to the required size. */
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
