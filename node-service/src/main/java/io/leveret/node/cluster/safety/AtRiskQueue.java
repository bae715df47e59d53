package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Promotion;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A queue of which one node has messages that no other node has. They are lost when that node is forgotten. Pure. */
public record AtRiskQueue(QueueName queue, Kind kind) {
    /** What the other nodes have of the queue. */
    public enum Kind {
        /** Nothing, and no policy asks for more. */
        UNMIRRORED,
        /** Nothing, although a policy asks for mirrors. */
        NO_MIRROR,
        /** A replica that may lack messages. */
        NOT_IN_SYNC,
        /** The only whole replica is on another node that is down, and one that may lack messages would lead. */
        STALE_PROMOTION
    }

    /** Those of a node that is down, by name. */
    public static List<AtRiskQueue> of(ClusterImage image, NodeName node) {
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
            } else if (replica.isAbandoned()
                    || placement.replicas().stream().noneMatch(other -> !other.equals(replica) && other.isHolder())) {
                atRisk.add(new AtRiskQueue(placement.queue(), Kind.NOT_IN_SYNC));
            } else if (forcedPromotions.contains(placement.queue())) {
                atRisk.add(new AtRiskQueue(placement.queue(), Kind.STALE_PROMOTION));
            }
        }
        return atRisk;
    }
}
