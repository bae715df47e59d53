package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.ReplicationLineage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster tells the other one of its vhost. Pure.
 *
 * @param store the data directory of the answering node, by which a cluster recognises itself
 * @param index of its metadata
 * @param activeBase of a passive vhost: the epoch base of the cluster that it replicates from
 * @param history null if the answering node runs release 1.0.0
 */
record VhostSiteInfo(
        UUID store,
        VhostReplicationState.Role role,
        long revision,
        VhostReplicationState.Pair pair,
        long epochBase,
        long index,
        long activeBase,
        @Nullable ReplicationLineage history) {
    static VhostSiteInfo of(UUID store, ClusterImage image, VhostName vhost) {
        VhostReplicationState own = image.definitions().replication(vhost);
        return new VhostSiteInfo(
                store,
                own.role(),
                own.revision(),
                own.pair(),
                EpochRanges.base(image, vhost),
                image.index(),
                own.copied().activeBase(),
                own.history());
    }

    VhostSiteInfo with(ReplicationLineage told) {
        return new VhostSiteInfo(store, role, revision, pair, epochBase, index, activeBase, told);
    }

    private ReplicationLineage marks() {
        return history == null ? ReplicationLineage.NONE : history;
    }

    /** The last mark that this site has of a follower; 0 for none. */
    long markOf(String follower) {
        return marks().markOf(follower);
    }

    boolean isIn(ClusterImage cluster) {
        return cluster.nodes().values().stream().anyMatch(each -> each.storeId().equals(store));
    }

    /** Whether this site has become passive in a switchover to that one, which must now finish it. */
    boolean hasHandedOverTo(VhostReplicationState passive) {
        return role == VhostReplicationState.Role.PASSIVE
                && pair.isSame(passive.pair())
                && pair.term() == passive.pair().term() + 1
                && activeBase == passive.epochBase();
    }

    /**
     * Whether this site has gone back to an earlier state since the passive one saw it, so that it uses ids again. Without the
     * feature flag there are no marks, and the revision alone tells, unless another follower raises it. A later term may be that of
     * a third cluster, which has no mark.
     */
    boolean isSetBack(VhostReplicationState passive) {
        VhostReplicationState.ReplicationProgress seen = passive.copied();
        boolean isUnmarked = passive.role() == VhostReplicationState.Role.PASSIVE
                && pair.term() == passive.pair().term()
                && !marks().includes(passive.history());
        return isUnmarked
                || epochBase < seen.activeBase()
                || (epochBase == seen.activeBase() && (index < seen.activeIndex() || revision < seen.activeRevision()));
    }

    /** Whether that vhost has gone back since this site copied from it, and may have used ids again. */
    boolean isAheadOf(VhostReplicationState formerActive) {
        return formerActive.role() != VhostReplicationState.Role.PASSIVE
                && !formerActive.history().includes(marks());
    }

    VhostReplicationState.ReplicationProgress copiedUntil(long millis) {
        return new VhostReplicationState.ReplicationProgress(millis, epochBase, index, revision);
    }

    /** Why that vhost must not replicate from this site; null if it may. */
    @Nullable
    String fault(VhostReplicationState passive) {
        String kept =
                ". The copy here is kept: run 'standby promote' to use it, or 'standby follow --force' to replace it";
        if (!pair.isSame(passive.pair())) {
            return "the other cluster is not the one that this vhost was copied from, or has lost its data" + kept;
        } else if (role == VhostReplicationState.Role.PASSIVE) {
            return hasHandedOverTo(passive)
                    ? null
                    : passive.pair().term() > pair.term()
                            ? "the other cluster has not finished the switchover yet. If it cannot, run 'standby promote' there"
                            : "the other cluster is passive, too. Run 'standby promote' on one of them";
        } else if (pair.term() < passive.pair().term() || isSetBack(passive)) {
            return "the other cluster is older than the copy here, as after the restore of a backup or a forced start"
                    + kept;
        }
        return null;
    }
}
