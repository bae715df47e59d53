package io.leveret.node.cluster.replication.storage;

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
 * The local replicas that were found to be missing records at startup.
 *
 * @param reasons a description of each replica's corruption, by replica generation
 * @param affectsAllReplicas whether some lost records could not be attributed to a specific replica
 */
public record CorruptReplicas(Map<Long, String> reasons, boolean affectsAllReplicas) {

    private static final Logger LOG = LoggerFactory.getLogger(CorruptReplicas.class);
    private static final int MAX_LOGGED_QUEUES = 100;

    private boolean contains(@Nullable Replica replica) {
        return replica != null && (affectsAllReplicas || reasons.containsKey(replica.generation()));
    }

    private List<QueuePlacement> affectedQueues(ClusterImage image, NodeName self) {
        return image.placements().values().stream()
                .filter(placement -> contains(placement.replica(self)) && isDurable(image, placement))
                .toList();
    }

    /** Whether the queue is durable. Corruption is irrelevant for other queues, which lose everything on restart. */
    private static boolean isDurable(ClusterImage image, QueuePlacement placement) {
        QueueDefinition definition = image.definitions().queue(placement.queue());
        return definition != null && definition.isDurable();
    }

    /** Returns the incarnations of the queues whose local replica is corrupt. */
    public Set<Long> incarnations(ClusterImage image, NodeName self) {
        return affectedQueues(image, self).stream()
                .map(QueuePlacement::incarnation)
                .collect(Collectors.toSet());
    }

    /** Returns an operator-facing description of each corrupt local replica, by incarnation. */
    public Map<Long, String> descriptions(ClusterImage image, NodeName self) {
        return affectedQueues(image, self).stream()
                .collect(Collectors.toMap(QueuePlacement::incarnation, placement -> describe(placement.replica(self))));
    }

    private String describe(@Nullable Replica replica) {
        String reason = replica == null ? null : reasons.get(replica.generation());
        return reason == null
                ? "this node may have lost messages to disk corruption: part of the journal is unreadable"
                : "this node has lost messages to disk corruption: " + reason;
    }

    /** Logs the affected queues, and whether their messages can be recovered. */
    public void log(ClusterImage image, NodeName self) {
        List<QueuePlacement> queues = affectedQueues(image, self);
        for (QueuePlacement placement : queues.subList(0, Math.min(MAX_LOGGED_QUEUES, queues.size()))) {
            List<NodeName> others = placement.replicas().stream()
                    .map(Replica::node)
                    .filter(node -> !node.equals(self))
                    .toList();
            LOG.error(
                    "queue {}: {}. {}",
                    placement.queue(),
                    describe(placement.replica(self)),
                    others.isEmpty()
                            ? "No other node has a copy, so the queue serves what is left"
                            : "The missing messages are recovered from the replicas on " + others);
        }
        if (queues.size() > MAX_LOGGED_QUEUES) {
            LOG.error("{} more queues are affected", queues.size() - MAX_LOGGED_QUEUES);
        }
    }
}
