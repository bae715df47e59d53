package io.leveret.node.metrics;

import io.leveret.model.QueueName;
import io.leveret.model.view.DiagnosedQueue;
import io.leveret.model.view.Diagnosis;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.node.broker.deadletter.DeadLetterQueues;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Expectations;
import io.leveret.node.broker.definitions.QueuePause;
import io.leveret.node.broker.diagnosis.BacklogDiagnosis;
import io.leveret.node.broker.diagnosis.FlowDiagnoser;
import io.leveret.node.broker.diagnosis.FlowSnapshot;
import io.leveret.node.broker.diagnosis.QueueContext;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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
    private final Supplier<DefinitionsImage> definitions;
    private volatile @Nullable CacheEntry cached;

    private record CacheEntry(long timestampNanos, Findings findings) {}

    /** The diagnosed queues, in any order. */
    public record Findings(List<DiagnosedQueue> queues, Map<QueueName, BacklogDiagnosis> backlogs) {}

    /** Diagnoses one queue without blocking. */
    @FunctionalInterface
    public interface Diagnoser {
        @Nullable
        Diagnosis diagnose(QueueName queue, FlowSnapshot flow);
    }

    public QueueDiagnoses(Supplier<DefinitionsImage> definitions, NodeClock clock) {
        this.deadLetterQueues = new DeadLetterQueues(definitions, clock);
        this.clock = clock;
        this.definitions = definitions;
    }

    /** Returns a diagnoser for these queues. Must not be called on an event loop. */
    public Diagnoser diagnoserFor(Collection<QueueName> queues) {
        Function<QueueName, QueueContext> contexts = contextsFor(queues);
        return (queue, flow) -> FlowDiagnoser.diagnose(flow, contexts.apply(queue));
    }

    private Function<QueueName, QueueContext> contextsFor(Collection<QueueName> queues) {
        Predicate<QueueName> isDeadLetterQueue = deadLetterQueues.among(queues);
        DefinitionsImage image = definitions.get();
        long now = clock.currentTimeMillis();
        return queue -> context(image, queue, isDeadLetterQueue.test(queue), now);
    }

    private static QueueContext context(DefinitionsImage image, QueueName queue, boolean isDeadLetterQueue, long now) {
        QueuePause pause = image.pause(queue);
        Expectations expectations = new Expectations(image, now);
        return new QueueContext(
                isDeadLetterQueue,
                image.consumerHistory(queue),
                pause == null || pause.hasEnd() ? 0 : now - pause.sinceMillis(),
                kind -> expectations.isExpected(queue, kind),
                discards -> expectations.isSilenced(queue.vhost(), queue.value(), discards.reason())
                        || Expectations.isIntended(queue.value(), discards.reason(), discards.cause(), false));
    }

    /** Diagnoses all queues. {@code flows} may block, and is not always called. */
    public Findings list(int queueCount, Supplier<Map<QueueName, FlowSnapshot>> flows) {
        CacheEntry entry = cached;
        if (entry != null && clock.nanoTime() - entry.timestampNanos() < MAX_AGE_NANOS) {
            return entry.findings();
        }
        Map<QueueName, FlowSnapshot> byQueue = flows.get();
        Function<QueueName, QueueContext> contexts = contextsFor(byQueue.keySet());
        Map<QueueName, BacklogDiagnosis> backlogs = new HashMap<>();
        List<DiagnosedQueue> queues = new ArrayList<>();
        byQueue.forEach((queue, flow) -> {
            QueueContext context = contexts.apply(queue);
            BacklogDiagnosis backlog = FlowDiagnoser.diagnoseBacklog(flow, context);
            if (backlog != null) {
                backlogs.put(queue, backlog);
            }
            Diagnosis diagnosis = FlowDiagnoser.withDiscards(backlog, flow, context);
            if (diagnosis != null) {
                queues.add(new DiagnosedQueue(
                        queue.vhost().value(), queue.value(), flow.backlog().messages(), diagnosis));
            }
        });
        Findings findings = new Findings(queues, backlogs);
        cached = queueCount > QueueReportCache.CACHING_THRESHOLD ? new CacheEntry(clock.nanoTime(), findings) : null;
        return findings;
    }

    /** Returns the entry for a queue without a working leader, whose length is unknown. */
    public static DiagnosedQueue down(QueueName queue, String cause) {
        return new DiagnosedQueue(
                queue.vhost().value(),
                queue.value(),
                0,
                new Diagnosis(DiagnosisKind.DOWN.word(), Diagnosis.CRITICAL, "down: " + cause, 0));
    }
}
