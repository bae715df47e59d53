package io.leveret.node.cluster.metadata;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.VhostReplicationState;

/**
 * Keeps the leader epochs of an active and a passive cluster in disjoint ranges, so that a message can have the same id
 * in both. Each replicated vhost has an epoch base, at which its range starts. Every new epoch requires a metadata
 * command, so no epoch exceeds the base plus the metadata log index. The passive vhost's base is set far above the
 * active one's. Deterministic.
 */
public final class EpochRanges {
    private static final long COUNTER_MASK = (1L << ClusterEdit.GENERATION_SHIFT) - 1;

    /** Gap between the active and the passive cluster's epoch bases. Leaves space for 65,000 role changes. */
    private static final long BASE_GAP = 1L << 32;

    /** Number of epochs to skip after force_boot. Exceeds the number of metadata log entries that it can lose. */
    private static final long FORCED_BOOT_STEP = 1L << 28;

    private EpochRanges() {}

    /** Returns the vhost's epoch base or, if the vhost is not replicated, the base that it would start with. */
    public static long base(ClusterImage image, VhostName vhost) {
        return withGeneration(image.definitions().replication(vhost).epochBase(), image.generation());
    }

    /** Returns an epoch base for a passive vhost that is far enough above the active cluster's epochs. */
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

    /** Returns a new queue's first epoch. In a replicated vhost, it exceeds all epochs of deleted queues. */
    static long firstEpoch(ClusterEdit edit, VhostName vhost) {
        VhostReplicationState replication =
                edit.definitions.internal().replications().get(vhost);
        return edit.nextAbove(replication == null ? 0 : replication.epochBase() + edit.index);
    }

    /** Changes a vhost's replication state. If that raises its epoch base, each of its queues gets a new epoch. */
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
     * Raises each vhost's epoch base past the epochs that force_boot may have lost. Incrementing the cluster generation
     * is not enough, because a base may already contain a later generation from the other cluster.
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
