package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A queue with messages that only one node has, which {@code forget_cluster_node} would lose. Deterministic. */
public record AtRiskQueue(QueueName queue, Kind kind) {
    /** The reason why the other nodes cannot provide the queue's messages. */
    public enum Kind {
        /** The queue has no other replica, and no policy requires one. */
        UNMIRRORED,
        /** The queue has no other replica, although a policy requires mirrors. */
        NO_MIRROR,
        /** The other replicas may lack messages. */
        NOT_IN_SYNC,
        /** The only complete replica is on another node that is down, so an incomplete one would be promoted. */
        STALE_PROMOTION
    }

    /** Returns the at-risk queues of a node that is down, sorted by name. */
    public static List<AtRiskQueue> of(ClusterImage image, NodeName node) {
        return of(image, node, /* isCurrent= */ true);
    }

    /** Like {@link #of}, for the metadata of a stopped node, which has missed whatever the others did afterwards. */
    public static List<AtRiskQueue> ofStored(ClusterImage image, NodeName node) {
        return of(image, node, /* isCurrent= */ false);
    }

    private static List<AtRiskQueue> of(ClusterImage image, NodeName node, boolean isCurrent) {
        SafetyAnalysis safety = new SafetyAnalysis(image);
        Set<QueueName> forcedPromotions =
                image.apply(image.index() + 1, new ClusterCommand.ForgetNode(node)).delta().promotions().stream()
                        .filter(promotion -> promotion.kind() == Promotion.Kind.FORCED)
                        .map(Promotion::queue)
                        .collect(Collectors.toSet());
        List<AtRiskQueue> atRisk = new ArrayList<>();
        for (QueuePlacement placement : image.placements().values()) {
            Replica replica = placement.replica(node);
            if (replica == null) {
                continue;
            }
            if (placement.replicas().size() == 1) {
                atRisk.add(new AtRiskQueue(
                        placement.queue(),
                        safety.conditionOf(placement).mirroring() == null ? Kind.UNMIRRORED : Kind.NO_MIRROR));
            } else if (mayBeOnlyCopy(image, placement, replica, isCurrent)) {
                atRisk.add(new AtRiskQueue(placement.queue(), Kind.NOT_IN_SYNC));
            } else if (forcedPromotions.contains(placement.queue())) {
                atRisk.add(new AtRiskQueue(placement.queue(), Kind.STALE_PROMOTION));
            }
        }
        return atRisk;
    }

    /**
     * A holder outside the in-sync set does not replace one inside, because an idle queue keeps it for as long as its
     * host is dead. In outdated metadata, it may also have been released since.
     */
    private static boolean mayBeOnlyCopy(
            ClusterImage image, QueuePlacement placement, Replica replica, boolean isCurrent) {
        boolean needsInSyncCopy = image.isEnabled(Feature.HOLDER_RELEASE) && (replica.isInSync() || !isCurrent);
        return (isCurrent ? replica.mayHaveMissingMessages() : replica.isAbandoned())
                || placement.replicas().stream()
                        .filter(other -> !other.equals(replica))
                        .noneMatch(needsInSyncCopy ? Replica::isInSync : Replica::isHolder);
    }
}
