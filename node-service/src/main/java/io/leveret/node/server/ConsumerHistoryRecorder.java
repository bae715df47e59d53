package io.leveret.node.server;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.runtime.SerialExecutor;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Copies the {@link ConsumerHistory} of the local leaders into the metadata, where later leaders find it. That happens
 * at most twice in the life of a queue. The next round repeats a failed proposal. Owned by its executor.
 */
final class ConsumerHistoryRecorder implements AutoCloseable {
    private static final long MIN_INTERVAL_MILLIS = 5_000;
    private static final int MAX_QUEUES_PER_CHANGE = 500;

    private final MetadataStore store;
    private final LocalReplicas replicas;
    private final SerialExecutor executor;
    private volatile boolean isClosed;

    ConsumerHistoryRecorder(MetadataStore store, LocalReplicas replicas, SerialExecutor executor) {
        this.store = store;
        this.replicas = replicas;
        this.executor = executor;
    }

    /** Waits a millisecond per queue, so that the CPU load does not grow with their number. */
    void scheduleRound() {
        long millis = Math.max(MIN_INTERVAL_MILLIS, store.cluster().placements().size());
        if (!isClosed) {
            executor.execute(() -> executor.schedule(this::runRound, TimeUnit.MILLISECONDS.toNanos(millis)));
        }
    }

    private void runRound() {
        ClusterImage image = store.cluster();
        if (isClosed || !store.hasMajority() || !image.isEnabled(Feature.DIAGNOSIS_SILENCES)) {
            scheduleRound();
            return;
        }
        FlowCollector.collect(replicas, image.placements().values(), leader -> {
                    ConsumerHistory history = leader.consumerHistory();
                    return history == ConsumerHistory.NONE ? null : history;
                })
                .thenComposeAsync(observed -> propose(image, observed.entrySet().iterator()), executor)
                .whenComplete((ignored, failure) -> scheduleRound());
    }

    private CompletionStage<?> propose(
            ClusterImage observedIn, Iterator<Map.Entry<QueueName, ConsumerHistory>> observed) {
        ClusterImage image = store.cluster();
        SortedMap<QueueName, ConsumerHistory> batch = new TreeMap<>();
        while (observed.hasNext() && batch.size() < MAX_QUEUES_PER_CHANGE) {
            Map.Entry<QueueName, ConsumerHistory> entry = observed.next();
            QueueName name = entry.getKey();
            if (entry.getValue().exceeds(image.definitions().consumerHistory(name))
                    && outlivesConsumers(image.definitions().queue(name))
                    && Objects.equals(image.placement(name), observedIn.placement(name))) {
                batch.put(name, entry.getValue());
            }
        }
        return batch.isEmpty() || isClosed
                ? CompletableFuture.completedFuture(null)
                : store.submit(new DefinitionChange.RecordConsumers(batch))
                        .thenComposeAsync(ignored -> propose(observedIn, observed), executor);
    }

    private static boolean outlivesConsumers(@Nullable QueueDefinition queue) {
        return queue != null && !queue.isExclusive() && !queue.isAutoDelete();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
