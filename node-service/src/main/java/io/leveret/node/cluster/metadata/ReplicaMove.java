package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A rebalance's request to move a queue's replica to another node. It is stored in the metadata as a task of the node
 * that runs the rebalance, so the move is cancelled when that process exits. Requires
 * {@link Feature#REPLICA_PLACEMENT}. Deterministic.
 */
public record ReplicaMove(long incarnation, NodeName from, NodeName to) {
    private static final String PREFIX = "replica-move ";

    /** Whether the name of a cluster-wide task denotes a replica move rather than, for example, a shovel. */
    public static boolean isMoveTask(String task) {
        return task.startsWith(PREFIX);
    }

    public static SortedMap<String, TaskOwner> tasks(ClusterImage image) {
        return tasksWithPrefix(image, PREFIX);
    }

    /** Returns the queue's pending move, or null if there is none. If there are several, the first one wins. */
    public static @Nullable ReplicaMove of(ClusterImage image, long incarnation) {
        if (image.tasks().isEmpty()) {
            return null;
        }
        SortedMap<String, TaskOwner> queueTasks = tasksWithPrefix(image, PREFIX + incarnation + " ");
        return queueTasks.isEmpty() ? null : parse(image, queueTasks.firstKey());
    }

    /** Parses a task name. Returns null if either node has left the cluster. */
    public static @Nullable ReplicaMove parse(ClusterImage image, String task) {
        String[] fields = task.substring(PREFIX.length()).split(" ", -1);
        Map<String, NodeName> nodesByNumber = new HashMap<>();
        image.nodes().values().forEach(node -> nodesByNumber.put(String.valueOf(node.number()), node.name()));
        NodeName from = nodesByNumber.get(fields[1]);
        NodeName to = nodesByNumber.get(fields[2]);
        return from == null || to == null ? null : new ReplicaMove(Long.parseLong(fields[0]), from, to);
    }

    /** Returns the task name, or null if a node has left. Uses node numbers, as names may contain spaces. */
    public @Nullable String taskName(ClusterImage image) {
        ClusterNode source = image.node(from);
        ClusterNode target = image.node(to);
        return source == null || target == null
                ? null
                : PREFIX + incarnation + " " + source.number() + " " + target.number();
    }

    /** Whether the move has completed or the queue has been deleted. */
    public boolean isDone(ClusterImage image) {
        QueuePlacement queue = image.placement(incarnation);
        return queue == null || (queue.replica(from) == null && queue.isInSync(to));
    }

    private static SortedMap<String, TaskOwner> tasksWithPrefix(ClusterImage image, String prefix) {
        return image.tasks().subMap(prefix, prefix + Character.MAX_VALUE);
    }
}
