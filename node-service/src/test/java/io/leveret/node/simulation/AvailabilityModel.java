package io.leveret.node.simulation;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether some surviving nodes have enough to serve the queue. It knows the policy, what happened to the disks,
 * and what running leaders have seen, but nothing of holders, eligible replicas or elections.
 *
 * <p>A replica is <em>complete</em> from the moment that it is in sync until its disk is harmed, or a running leader
 * learns that it has left. After that, nobody can prove that the leader did not confirm without it.
 */
final class AvailabilityModel {
    private final SimulatedCluster cluster;
    /** The complete replicas, each with the placement version at which it became so. */
    private final Map<NodeName, Long> complete = new HashMap<>();
    /** The replicas that have been in sync, and whose disks are unharmed since. */
    private final Set<NodeName> intact = new HashSet<>();

    private @Nullable QueuePlacement placement;
    private boolean wasLeaderStopped;
    private boolean mayLackMessages;

    AvailabilityModel(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void onApplied(ClusterCommand command, @Nullable QueuePlacement after, List<Promotion> promotions) {
        QueuePlacement before =
                after != null && placement != null && placement.incarnation() == after.incarnation() ? placement : null;
        placement = after;
        if (before == null) {
            complete.clear();
            intact.clear();
            mayLackMessages = false;
        } else {
            forgetHarmedDisks(command, before, after);
        }
        for (Promotion promotion : promotions) {
            onPromoted(promotion, command);
        }
        for (NodeName node : after == null ? List.<NodeName>of() : after.inSync()) {
            if (before == null || !before.isInSync(node) || (after.isLedBy(node) && !promotions.isEmpty())) {
                complete.put(node, after.version());
                intact.add(node);
            }
        }
    }

    private void forgetHarmedDisks(ClusterCommand command, QueuePlacement before, QueuePlacement after) {
        for (NodeName node : before.nodes()) {
            boolean isCorrupt = command instanceof ClusterCommand.NodeUp up
                    && up.node().equals(node)
                    && up.corruptQueues().contains(after.incarnation());
            mayLackMessages |= isCorrupt;
            if (isCorrupt
                    || after.replica(node) == null
                    || after.replica(node).generation() != before.replica(node).generation()) {
                complete.remove(node);
                intact.remove(node);
            }
        }
    }

    private void onPromoted(Promotion promotion, ClusterCommand command) {
        if (promotion.from() != null) {
            wasLeaderStopped = command instanceof ClusterCommand.NodeLeaving;
        }
        if (promotion.kind() == Promotion.Kind.UNCLEAN || promotion.kind() == Promotion.Kind.FORCED) {
            mayLackMessages = true;
            complete.clear();
        }
        if (promotion.kind() == Promotion.Kind.FORCED) {
            intact.clear();
        }
    }

    /** A running leader has learned of the placement. */
    void onSeenByLeader(ReplicaSet seen) {
        for (ReplicaSet.Replica replica : seen.replicas()) {
            NodeName node = cluster.name(replica.node());
            boolean isCurrent = placement != null
                    && placement.incarnation() == seen.incarnation()
                    && complete.getOrDefault(node, Long.MAX_VALUE) <= seen.version();
            if (isCurrent && !replica.isInSync()) {
                complete.remove(node);
            }
        }
    }

    /** Returns why the survivors must serve the queue, or null if they need not. */
    @Nullable
    String reasonToServe(Collection<NodeName> survivors) {
        if (survivors.stream().anyMatch(complete::containsKey)) {
            return "a complete replica";
        } else if (cluster.isQuorum) {
            // Each confirmed message is on a majority of the disks.
            long intactCount = survivors.stream().filter(intact::contains).count();
            return intactCount >= Majority.of(cluster.nodes.size()) ? "a majority of the replicas" : null;
        }
        boolean hasReplica = placement != null && placement.nodes().stream().anyMatch(survivors::contains);
        return hasReplica && cluster.isUncleanAllowed && !wasLeaderStopped ? "any replica, by its policy" : null;
    }

    /** Whether a leader may have begun without messages that were on disk. A forced start may roll the metadata back. */
    boolean mayLackMessages() {
        return mayLackMessages || cluster.metadata.newest().generation() > 0;
    }
}
