package io.leveret.node.passive;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Replication;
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
 */
record Site(
        UUID store,
        Replication.Role role,
        long revision,
        Replication.Pair pair,
        long epochBase,
        long index,
        long activeBase) {
    static Site of(UUID store, ClusterImage image, VhostName vhost) {
        Replication own = image.definitions().replication(vhost);
        return new Site(
                store,
                own.role(),
                own.revision(),
                own.pair(),
                EpochRanges.base(image, vhost),
                image.index(),
                own.copied().activeBase());
    }

    boolean isIn(ClusterImage cluster) {
        return cluster.nodes().values().stream().anyMatch(each -> each.storeId().equals(store));
    }

    /** Whether this site has become passive in a switchover to that one, which must now finish it. */
    boolean hasHandedOverTo(Replication passive) {
        return role == Replication.Role.PASSIVE
                && pair.isSame(passive.pair())
                && pair.term() == passive.pair().term() + 1
                && activeBase == passive.epochBase();
    }

    /** Whether this site has gone back to an earlier state since the passive one saw it, so that it uses ids again. */
    boolean isSetBack(Replication.Copied seen) {
        return epochBase < seen.activeBase()
                || (epochBase == seen.activeBase() && (index < seen.activeIndex() || revision < seen.activeRevision()));
    }

    Replication.Copied copiedUntil(long millis) {
        return new Replication.Copied(millis, epochBase, index, revision);
    }

    /** Why that vhost must not replicate from this site; null if it may. */
    @Nullable
    String fault(Replication passive) {
        String kept =
                ". The copy here is kept: run 'standby promote' to use it, or 'standby follow --force' to replace it";
        if (!pair.isSame(passive.pair())) {
            return "the other cluster is not the one that this vhost was copied from, or has lost its data" + kept;
        } else if (role == Replication.Role.PASSIVE) {
            return hasHandedOverTo(passive)
                    ? null
                    : passive.pair().term() > pair.term()
                            ? "the other cluster has not finished the switchover yet. If it cannot, run 'standby promote' there"
                            : "the other cluster is passive, too. Run 'standby promote' on one of them";
        } else if (pair.term() < passive.pair().term() || isSetBack(passive.copied())) {
            return "the other cluster is older than the copy here, as after the restore of a backup" + kept;
        }
        return null;
    }
}
