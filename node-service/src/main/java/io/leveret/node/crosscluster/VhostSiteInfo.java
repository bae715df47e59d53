package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.ReplicationLineage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A vhost's replication state, as one cluster reports it to the other. The responding node's {@code storeId} lets a
 * cluster detect a connection to itself. For a passive vhost, {@code activeEpochBase} is the {@code epochBase} of the
 * cluster it replicates from. {@code history} is null if the node runs release 1.0.0.
 */
record VhostSiteInfo(
        UUID storeId,
        VhostReplicationState.Role role,
        long revision,
        VhostReplicationState.Pair pair,
        long epochBase,
        long metadataIndex,
        long activeEpochBase,
        @Nullable ReplicationLineage history) {
    static VhostSiteInfo of(UUID storeId, ClusterImage image, VhostName vhost) {
        VhostReplicationState state = image.definitions().replication(vhost);
        return new VhostSiteInfo(
                storeId,
                state.role(),
                state.revision(),
                state.pair(),
                EpochRanges.base(image, vhost),
                image.index(),
                state.progress().activeBase(),
                state.history());
    }

    VhostSiteInfo with(ReplicationLineage lineage) {
        return new VhostSiteInfo(storeId, role, revision, pair, epochBase, metadataIndex, activeEpochBase, lineage);
    }

    private ReplicationLineage lineageOrNone() {
        return history == null ? ReplicationLineage.NONE : history;
    }

    /** Returns the last rollback marker that the given passive cluster stored in this cluster, or 0 if none. */
    long markOf(String follower) {
        return lineageOrNone().markOf(follower);
    }

    boolean belongsTo(ClusterImage cluster) {
        return cluster.nodes().values().stream().anyMatch(node -> node.storeId().equals(storeId));
    }

    /** Whether the remote vhost has become passive in a switchover to the given vhost, which must now finish it. */
    boolean hasHandedOverTo(VhostReplicationState passive) {
        return role == VhostReplicationState.Role.PASSIVE
                && pair.isSame(passive.pair())
                && pair.term() == passive.pair().term() + 1
                && activeEpochBase == passive.epochBase();
    }

    /**
     * Whether the remote cluster was rolled back since the passive vhost last saw it, and may thus reuse message ids. A
     * missing rollback marker shows this. Without marker support only a lower revision does, unless another passive
     * cluster has raised it. Markers are compared within one term only, as a later term may belong to a third cluster.
     */
    boolean isRolledBack(VhostReplicationState passive) {
        VhostReplicationState.Progress lastSeen = passive.progress();
        boolean isMarkMissing = passive.role() == VhostReplicationState.Role.PASSIVE
                && pair.term() == passive.pair().term()
                && !lineageOrNone().includes(passive.history());
        return isMarkMissing
                || epochBase < lastSeen.activeBase()
                || (epochBase == lastSeen.activeBase()
                        && (metadataIndex < lastSeen.activeIndex() || revision < lastSeen.activeRevision()));
    }

    /** Whether the given vhost was rolled back after the remote cluster copied it, and may have reused message ids. */
    boolean isAheadOf(VhostReplicationState formerActive) {
        return formerActive.role() != VhostReplicationState.Role.PASSIVE
                && !formerActive.history().includes(lineageOrNone());
    }

    VhostReplicationState.Progress copiedUntil(long millis) {
        return new VhostReplicationState.Progress(millis, epochBase, metadataIndex, revision);
    }

    /** Returns why the given vhost must not replicate from the cluster that sent this state, or null if it may. */
    @Nullable
    String incompatibilityReason(VhostReplicationState passive) {
        String hint =
                ". The copy here is kept: run 'passive promote' to use it, or 'passive follow --force' to replace it";
        if (!pair.isSame(passive.pair())) {
            return "the other cluster is not the one that this vhost was copied from, or has lost its data" + hint;
        } else if (role == VhostReplicationState.Role.PASSIVE) {
            return hasHandedOverTo(passive)
                    ? null
                    : passive.pair().term() > pair.term()
                            ? "the other cluster has not finished the switchover yet. If it cannot, run 'passive promote' there"
                            : "the other cluster is passive, too. Run 'passive promote' on one of them";
        } else if (pair.term() < passive.pair().term() || isRolledBack(passive)) {
            return "the other cluster is older than the copy here, as after the restore of a backup or a forced start"
                    + hint;
        }
        return null;
    }
}
