package io.leveret.node.cluster.metadata;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.VhostReplicationState;

/**
 * Keeps the epoch ranges of an active and a passive cluster disjoint, so that a message has the same id in both. Each
 * replicated vhost has an epoch base. Every new epoch requires a command, so no epoch exceeds the base plus the
 * metadata index. The passive vhost's base is far above the active one's. Deterministic.
 */
public final class EpochRanges {
    private static final long COUNTER_MASK = (1L << ClusterEdit.GENERATION_SHIFT) - 1;

    /** Distance between the two bases. Allows for 65,000 role changes. */
    private static final long BASE_GAP = 1L << 32;

    /** Exceeds the number of log entries that a forced boot can lose. */
    private static final long FORCED_BOOT_STEP = 1L << 28;

    private EpochRanges() {}

    /** Returns the vhost's epoch base or, if the vhost is not replicated, the base that it would start with. */
    public static long base(ClusterImage image, VhostName vhost) {
        return withGeneration(image.definitions().replication(vhost).epochBase(), image.generation());
    }

    /** Returns the base that a passive vhost needs, which is its current base if that is high enough. */
    public static long requiredPassiveBase(ClusterImage image, VhostName vhost, long activeBase, long activeIndex) {
        long localBase = base(image, vhost);
        long activeCounter = (activeBase & COUNTER_MASK) + activeIndex;
        long generation = Math.max(localBase, activeBase) & ~COUNTER_MASK;
        return generation == (localBase & ~COUNTER_MASK) && (localBase & COUNTER_MASK) > activeCounter + BASE_GAP / 4
                ? localBase
                : generation + Math.max((localBase & COUNTER_MASK) + image.index(), activeCounter) + BASE_GAP;
    }

    private static long withGeneration(long base, int generation) {
        return Math.max(base & ~COUNTER_MASK, (long) generation << ClusterEdit.GENERATION_SHIFT)
                + (base & COUNTER_MASK);
    }

    /** Returns a new queue's first epoch. In a replicated vhost, it exceeds those of earlier incarnations. */
    static long firstEpoch(ClusterEdit edit, VhostName vhost) {
        VhostReplicationState replication =
                edit.definitions.internal().replications().get(vhost);
        return edit.nextAbove(replication == null ? 0 : replication.epochBase() + edit.index);
    }

    /** Applies the change, and gives all queues a new epoch if it raises the base. */
    static Outcome setReplication(ClusterEdit edit, DefinitionChange.SetReplication change) {
        long previousBase =
                withGeneration(edit.definitions.replication(change.vhost()).epochBase(), edit.generation);
        Outcome outcome = edit.applyDefinitionChange(change);
        if (!outcome.isRefused() && change.replication().epochBase() > previousBase) {
            for (QueuePlacement placement : edit.image().placements(change.vhost())) {
                PlacementEdit placementEdit = new PlacementEdit(edit, placement);
                placementEdit.raiseEpoch(change.replication().epochBase() + edit.index);
                placementEdit.finish();
            }
        }
        return outcome;
    }

    /**
     * Skips the epochs that a forced boot may have lost. Raising the generation is not enough, because a base may carry
     * a later generation from the other cluster.
     */
    static void skipLostEpochs(ClusterEdit edit) {
        edit.definitions.internal().replications().forEach((vhost, state) -> {
            long base = withGeneration(state.epochBase(), edit.generation) + FORCED_BOOT_STEP;
            setReplication(
                    edit,
                    new DefinitionChange.SetReplication(
                            vhost, state.withEpochBase(base).nextRevision()));
        });
    }
}
