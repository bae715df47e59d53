package io.leveret.node.metrics;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.DiagnosedQueue;
import io.leveret.model.view.Diagnosis;
import io.leveret.node.broker.deadletter.DeadLetterQueues;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.diagnosis.FlowDiagnoser;
import io.leveret.node.broker.diagnosis.FlowSnapshot;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Diagnoses the queues that this node leads. Thread-safe. If the cluster has many queues, the list of diagnoses is cached
 * for a few seconds, because every page of the management UI requests it.
 */
public final class QueueDiagnoses {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final DeadLetterQueues deadLetterQueues;
    private final NodeClock clock;
    private volatile @Nullable CacheEntry cached;

    private record CacheEntry(long timestampNanos, List<DiagnosedQueue> queues) {}

    /** Diagnoses one queue without blocking. */
    @FunctionalInterface
    public interface Diagnoser {
        @Nullable
        Diagnosis diagnose(QueueName queue, FlowSnapshot flow);
    }

    public QueueDiagnoses(Supplier<DefinitionsImage> definitions, NodeClock clock) {
        this.deadLetterQueues = new DeadLetterQueues(definitions, clock);
        this.clock = clock;
    }

    /** Returns a diagnoser for these queues. Internal queues get no diagnosis. Must not be called on an event loop. */
    public Diagnoser diagnoserFor(Collection<QueueName> queues) {
        Predicate<QueueName> isDeadLetterQueue = deadLetterQueues.among(queues);
        return (queue, flow) ->
                QueueKind.of(queue).isInternal() ? null : FlowDiagnoser.diagnose(flow, isDeadLetterQueue.test(queue));
    }

    /** Returns the queues that have a diagnosis, in any order. {@code flows} may block, and is not always called. */
    public List<DiagnosedQueue> list(int queueCount, Supplier<Map<QueueName, FlowSnapshot>> flows) {
        CacheEntry entry = cached;
        if (entry != null && clock.nanoTime() - entry.timestampNanos() < MAX_AGE_NANOS) {
            return entry.queues();
        }
        Map<QueueName, FlowSnapshot> byQueue = flows.get();
        Diagnoser diagnoser = diagnoserFor(byQueue.keySet());
        List<DiagnosedQueue> queues = new ArrayList<>();
        byQueue.forEach((queue, flow) -> {
            Diagnosis diagnosis = diagnoser.diagnose(queue, flow);
            if (diagnosis != null) {
                queues.add(new DiagnosedQueue(
                        queue.vhost().value(), queue.value(), flow.backlog().messages(), diagnosis));
            }
        });
        cached = queueCount > QueueReportCache.CACHING_THRESHOLD ? new CacheEntry(clock.nanoTime(), queues) : null;
        return queues;
    }
}
