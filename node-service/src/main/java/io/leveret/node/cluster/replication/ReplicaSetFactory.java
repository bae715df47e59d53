package io.leveret.node.cluster.replication;

import io.leveret.model.Majority;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts queue placements from the cluster metadata to the {@link ReplicaSet}s of the replication protocol. */
final class ReplicaSetFactory {
    private final ClusterImage image;
    private final Map<Integer, Long> boots;
    private final boolean isReleaseEnabled;
    private final boolean isMajorityLive;

    ReplicaSetFactory(ClusterImage image) {
        this.image = image;
        Map<Integer, Long> bootsByNode = new HashMap<>();
        image.nodes().values().forEach(node -> bootsByNode.put(node.number(), node.boot()));
        this.boots = Map.copyOf(bootsByNode);
        this.isReleaseEnabled = image.isEnabled(Feature.HOLDER_RELEASE);
        this.isMajorityLive =
                image.nodes().values().stream().filter(ClusterNode::isLive).count()
                        >= Majority.of(image.nodes().size());
    }

    ReplicaSet create(QueuePlacement placement) {
        List<ReplicaSet.Replica> replicas = new ArrayList<>();
        for (Replica replica : placement.replicas()) {
            ClusterNode node = image.node(replica.node());
            if (node != null) {
                replicas.add(new ReplicaSet.Replica(
                        node.number(),
                        node.boot(),
                        node.isLive(),
                        replica.generation(),
                        replica.isInSync(),
                        replica.isAbandoned(),
                        replica.isRedundant()));
            }
        }
        ClusterNode leader = placement.leader() == null ? null : image.node(placement.leader());
        return new ReplicaSet(
                placement.incarnation(),
                placement.epoch(),
                leader == null ? ReplicaSet.NO_NODE : leader.number(),
                placement.version(),
                placement.isOpened(),
                placement.lossyEpoch(),
                replicas,
                boots,
                isReleaseEnabled ? departed(placement) : ReplicaSet.Departed.NONE);
    }

    private ReplicaSet.Departed departed(QueuePlacement placement) {
        List<Integer> holders = new ArrayList<>();
        boolean hasEligible = false;
        boolean hasLeft = false;
        for (Replica replica : placement.replicas()) {
            ClusterNode node = image.node(replica.node());
            hasEligible |= replica.isEligible();
            if (node != null && replica.isDepartedHolder()) {
                holders.add(node.number());
                // An abandoned replica did not leave this leader, which may be the lone survivor of a force_boot.
                hasLeft |= !replica.isAbandoned();
            }
        }
        return holders.isEmpty() && !hasEligible
                ? ReplicaSet.Departed.NONE
                : new ReplicaSet.Departed(List.copyOf(holders), hasEligible, hasLeft && !isMajorityLive);
    }
}
