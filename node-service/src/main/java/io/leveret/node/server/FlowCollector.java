package io.leveret.node.server;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.LocalReplica;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the input for diagnoses from the local leaders, on their event loops. Thread-safe. */
final class FlowCollector {
    /** The queues read by one task, which takes about a millisecond. */
    private static final int MAX_QUEUES_PER_TASK = 1_000;

    private FlowCollector() {}

    private record Target(LocalReplica replica, long epoch) {}

    /** Omits the queues that this node does not lead, or for which the reader returns null. */
    static <T> CompletionStage<Map<QueueName, T>> collect(
            LocalReplicas replicas, Collection<QueuePlacement> queues, Function<QueueLeader, @Nullable T> reader) {
        return collectFromLeaderships(replicas, queues, leadership -> reader.apply(leadership.queue()));
    }

    /** Like {@link #collect}, for a reader that needs the state of the replication. */
    static <T> CompletionStage<Map<QueueName, T>> collectFromLeaderships(
            LocalReplicas replicas, Collection<QueuePlacement> queues, Function<Leadership, @Nullable T> reader) {
        Map<SerialExecutor, List<Target>> byLoop = new HashMap<>();
        for (QueuePlacement queue : queues) {
            LocalReplica replica = replicas.replica(queue.incarnation());
            if (replica != null && replica.isLeading()) {
                byLoop.computeIfAbsent(replica.executor().loop(), loop -> new ArrayList<>())
                        .add(new Target(replica, queue.epoch()));
            }
        }
        Map<QueueName, T> results = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> tasks = new ArrayList<>();
        byLoop.forEach((loop, targets) -> {
            for (int from = 0; from < targets.size(); from += MAX_QUEUES_PER_TASK) {
                List<Target> chunk = targets.subList(from, Math.min(targets.size(), from + MAX_QUEUES_PER_TASK));
                tasks.add(
                        CompletableFuture.runAsync(() -> chunk.forEach(target -> read(target, reader, results)), loop));
            }
        });
        return CompletableFuture.allOf(tasks.toArray(CompletableFuture[]::new)).thenApply(ignored -> results);
    }

    private static <T> void read(Target target, Function<Leadership, @Nullable T> reader, Map<QueueName, T> results) {
        Leadership leadership = target.replica().leadership(target.epoch());
        T result = leadership == null ? null : reader.apply(leadership);
        if (result != null) {
            results.put(target.replica().name(), result);
        }
    }
}
