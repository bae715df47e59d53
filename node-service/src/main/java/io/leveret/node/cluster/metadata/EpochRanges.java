package io.leveret.node.cluster.metadata;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.VhostReplicationState;

/**
 * Keeps the epochs of an active and a passive cluster apart, so that a message has one id in both. A vhost of a pair has an
 * epoch base. Each new epoch takes a command, so none is above the base plus the index of the metadata. The base of the
 * passive vhost lies far above that of the active one. Pure.
 */
public final class EpochRanges {
    private static final long COUNTER_MASK = (1L << ClusterEdit.GENERATION_SHIFT) - 1;

    /** Leaves room for 65,000 changes of role. */
    private static final long BASE_GAP = 1L << 32;

    /** More than a forced start can lose of the log. */
    private static final long FORCED_BOOT_STEP = 1L << 28;

    private EpochRanges() {}

    /** The base of a vhost; for one without a pair, the base that it would begin with. */
    public static long base(ClusterImage image, VhostName vhost) {
        return withGeneration(image.definitions().replication(vhost).epochBase(), image.generation());
    }

    /** The base that a passive vhost needs: its present one if that is high enough. */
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

    /** The first epoch of a new queue. In a pair it is above all epochs of an earlier queue of that name. */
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

    /** After a forced start. A new generation is not enough, because a base may have a later one from the other cluster. */
    static void skipLostEpochs(ClusterEdit edit) {
        edit.definitions.internal().replications().forEach((vhost, replication) -> {
            long base = withGeneration(replication.epochBase(), edit.generation) + FORCED_BOOT_STEP;
            setReplication(
                    edit,
                    new DefinitionChange.SetReplication(
                            vhost, replication.withEpochBase(base).nextRevision()));
        });
    }
}
