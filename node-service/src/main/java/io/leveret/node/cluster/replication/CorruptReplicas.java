package io.leveret.node.cluster.replication;

import io.leveret.model.NodeName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of this node that lack records since its last start.
 *
 * @param reasons what is wrong with each, by generation
 * @param isWhole whether nothing tells whose some of the lost records were: then any replica of the node may lack some
 */
record CorruptReplicas(Map<Long, String> reasons, boolean isWhole) {
    static final CorruptReplicas NONE = new CorruptReplicas(Map.of(), false);

    private static final Logger LOG = LoggerFactory.getLogger(CorruptReplicas.class);
    private static final int NAMED_MAX = 100;

    private boolean contains(@Nullable Replica replica) {
        return replica != null && (isWhole || reasons.containsKey(replica.generation()));
    }

    private List<QueuePlacement> queues(ClusterImage image, NodeName self) {
        return image.placements().values().stream()
                .filter(each -> contains(each.replica(self)) && isDurable(image, each))
                .toList();
    }

    /** Of a queue that is not durable nothing survives a restart anyway. */
    private static boolean isDurable(ClusterImage image, QueuePlacement placement) {
        QueueDefinition definition = image.definitions().queue(placement.queue());
        return definition != null && definition.isDurable();
    }

    /** The incarnations of the queues whose replicas on this node are damaged. */
    Set<Long> incarnations(ClusterImage image, NodeName self) {
        return queues(image, self).stream().map(QueuePlacement::incarnation).collect(Collectors.toSet());
    }

    /** What is wrong with the replicas on this node, for operators, by incarnation. */
    Map<Long, String> sentences(ClusterImage image, NodeName self) {
        return queues(image, self).stream()
                .collect(Collectors.toMap(QueuePlacement::incarnation, each -> reason(each.replica(self))));
    }

    private String reason(@Nullable Replica here) {
        String why = here == null ? null : reasons.get(here.generation());
        return why == null
                ? "this node may have lost messages to disk corruption: part of the journal is unreadable"
                : "this node has lost messages to disk corruption: " + why;
    }

    /** Tells the operator which queues are concerned, and what becomes of them. */
    void log(ClusterImage image, NodeName self) {
        List<QueuePlacement> queues = queues(image, self);
        for (QueuePlacement each : queues.subList(0, Math.min(NAMED_MAX, queues.size()))) {
            List<NodeName> others = each.replicas().stream()
                    .map(Replica::node)
                    .filter(node -> !node.equals(self))
                    .toList();
            LOG.error(
                    "queue {}: {}. {}",
                    each.queue(),
                    reason(each.replica(self)),
                    others.isEmpty()
                            ? "No other node has a copy, so the queue serves what is left"
                            : "The missing messages are recovered from the replicas on " + others);
        }
        if (queues.size() > NAMED_MAX) {
            LOG.error("{} more queues are affected", queues.size() - NAMED_MAX);
        }
    }
}
