package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A rebalance wants a queue's replica on another node. The metadata has this as a task of the node that runs the rebalance, so
 * the move is cancelled when that process ends. Needs {@link Feature#REPLICA_PLACEMENT}. Pure.
 */
public record ReplicaMove(long incarnation, NodeName from, NodeName to) {
    private static final String PREFIX = "replica-move ";

    /** Whether a task is a move, and not a bridge. */
    public static boolean isMoveTask(String task) {
        return task.startsWith(PREFIX);
    }

    /** The tasks of all moves, by name. */
    public static SortedMap<String, TaskOwner> tasks(ClusterImage image) {
        return tasksWithPrefix(image, PREFIX);
    }

    /** The move of a queue; null for none. Of two, the first counts. */
    public static @Nullable ReplicaMove of(ClusterImage image, long incarnation) {
        if (image.tasks().isEmpty()) {
            return null;
        }
        SortedMap<String, TaskOwner> queueTasks = tasksWithPrefix(image, PREFIX + incarnation + " ");
        return queueTasks.isEmpty() ? null : parse(image, queueTasks.firstKey());
    }

    /** Null if one of its nodes has left the cluster. */
    public static @Nullable ReplicaMove parse(ClusterImage image, String task) {
        String[] fields = task.substring(PREFIX.length()).split(" ", -1);
        Map<String, NodeName> nodesByNumber = new HashMap<>();
        image.nodes().values().forEach(node -> nodesByNumber.put(String.valueOf(node.number()), node.name()));
        NodeName from = nodesByNumber.get(fields[1]);
        NodeName to = nodesByNumber.get(fields[2]);
        return from == null || to == null ? null : new ReplicaMove(Long.parseLong(fields[0]), from, to);
    }

    /** The name of its task; null if one of its nodes has left the cluster. Node names may contain the separator. */
    public @Nullable String taskName(ClusterImage image) {
        ClusterNode source = image.node(from);
        ClusterNode target = image.node(to);
        return source == null || target == null
                ? null
                : PREFIX + incarnation + " " + source.number() + " " + target.number();
    }

    /** A deleted queue needs no move. */
    public boolean isDone(ClusterImage image) {
        QueuePlacement queue = image.placement(incarnation);
        return queue == null || (queue.replica(from) == null && queue.isInSync(to));
    }

    private static SortedMap<String, TaskOwner> tasksWithPrefix(ClusterImage image, String prefix) {
        return image.tasks().subMap(prefix, prefix + Character.MAX_VALUE);
    }
}
