package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.placement.PlannedLoads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Analyses the safety of the nodes and queues in one metadata image. Deterministic. Not thread-safe. */
public final class SafetyAnalysis {
    private final ClusterImage image;

    private final PlannedLoads loads;
    private final PolicyMatcherCache policies = new PolicyMatcherCache();

    public SafetyAnalysis(ClusterImage image) {
        this.image = image;

        this.loads = new PlannedLoads(image);
    }

    ClusterImage image() {
        return image;
    }

    public PlannedLoads loads() {
        return loads;
    }

    /** Returns the queue's replication health. Matching it against the policies is costly, so reuse the result. */
    public QueueCondition conditionOf(QueuePlacement queue) {
        QueueDefinition definition =
                Objects.requireNonNull(image.definitions().queue(queue.queue()), "the placement is from another image");
        return new QueueCondition(loads, definition, policy(definition), queue);
    }

    /** Like {@link #conditionOf(QueuePlacement)}, for a queue that the caller has already matched. */
    public QueueCondition conditionOf(QueuePlacement queue, QueueDefinition definition, EffectivePolicy matched) {
        EffectivePolicy policy = PolicyMatcher.withClusterMirroring(image.definitions(), definition, matched);
        return new QueueCondition(loads, definition, policy, queue);
    }

    public EffectivePolicy policy(QueueDefinition queue) {
        return policies.forQueue(image.definitions(), queue);
    }

    /** Returns the queues that may lack messages, grouped by each down node that may hold those messages. */
    public Map<NodeName, List<QueueName>> incompleteQueuesByNode() {
        Map<NodeName, List<QueueName>> byNode = new TreeMap<>();
        if (!image.nodes().values().stream().allMatch(ClusterNode::isLive)) {
            for (QueuePlacement queue : image.placements().values()) {
                QueueCondition.nodesWithMissingMessages(image, queue)
                        .forEach(node -> byNode.computeIfAbsent(node, key -> new ArrayList<>())
                                .add(queue.queue()));
            }
        }
        return byNode;
    }
}
