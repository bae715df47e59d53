package io.leveret.node.control.definitions;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.QueueNames;
import io.leveret.model.view.QueueFigures;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.metrics.NodeReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Deletes queues that have neither messages nor consumers. A queue whose leader is silent counts as used. Blocking. */
final class QueuePruner {
    private static final int MAX_QUEUES_PER_REQUEST = 1_000;
    private static final String UNKNOWN = "its leader did not respond, so it may have messages";
    private static final String NOT_EMPTY = "it has messages";
    private static final String IN_USE = "it has consumers";

    private final Function<QueueName, @Nullable QueueHandle> handles;

    private final Function<QueueNames, List<NodeReport>> reports;

    QueuePruner(Function<QueueName, @Nullable QueueHandle> handles, Function<QueueNames, List<NodeReport>> reports) {
        this.handles = handles;
        this.reports = reports;
    }

    /** Returns the reason for each queue that must be kept. Reads reports, because counting would delay an expiry. */
    Map<String, String> findUsed(VhostName vhost, List<String> queues) {
        Map<String, String> reasons = new HashMap<>();
        queues.forEach(queue -> reasons.put(queue, UNKNOWN));
        for (int from = 0; from < queues.size(); from += MAX_QUEUES_PER_REQUEST) {
            List<String> names = queues.subList(from, Math.min(queues.size(), from + MAX_QUEUES_PER_REQUEST));
            for (NodeReport report : reports.apply(new QueueNames(Map.of(vhost.value(), names)))) {
                Objects.requireNonNull(report.queues())
                        .forEach(queue ->
                                reasons.compute(queue.name(), (name, reason) -> reasonToKeep(queue.figures())));
            }
        }
        return reasons;
    }

    private static @Nullable String reasonToKeep(@Nullable QueueFigures metrics) {
        if (metrics == null || metrics.messages() == null || metrics.consumers() == null) {
            return UNKNOWN;
        }
        if (metrics.messages() + Objects.requireNonNullElse(metrics.deadLettering(), 0L) > 0) {
            return NOT_EMPTY;
        }
        return metrics.consumers() > 0 ? IN_USE : null;
    }

    /** Has the leader check and delete the queue in one step. Completes with the reason if it is kept. */
    CompletionStage<Optional<String>> delete(QueueName queue, String author) {
        QueueHandle handle = handles.apply(queue);
        CompletionStage<DeletionRequest.Result> result =
                handle == null ? null : handle.deleteIf(new DeletionRequest(true, true, true, author));
        if (result == null) {
            return CompletableFuture.completedFuture(Optional.of(UNKNOWN));
        }
        return result.thenApply(deletion -> switch (deletion.status()) {
            case DELETED -> Optional.empty();
            case NOT_EMPTY -> Optional.of(NOT_EMPTY);
            case IN_USE -> Optional.of(IN_USE);
            case INCOMPLETE -> Optional.of("a replica on a lost node may have messages");
        });
    }
}
