package io.leveret.node.broker.vhost;

import static io.leveret.node.broker.vhost.DefinitionSubmitter.failed;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.isNotFound;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.refused;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.translate;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteQueueIfOwner;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PassiveGuard;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.BrokerException.Kind;
import io.leveret.node.runtime.Cancellable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes queues for clients. A queue first forwards its pending dead letters, because a client that has rejected a
 * message cannot know when it has left. Thread-safe.
 */
final class QueueDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(QueueDeletions.class);
    private static final long COUNTS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final VhostServices services;
    private final DefinitionSubmitter submitter;

    QueueDeletions(VhostServices services, DefinitionSubmitter submitter) {
        this.services = services;
        this.submitter = submitter;
    }

    /** Deletes the queue of the given owner, if it still exists, and returns its ready and retrying message count. */
    CompletionStage<Long> delete(QueueName name, @Nullable QueueOwner owner, boolean ifUnused, boolean ifEmpty) {
        QueueHandle queue = services.queues().find(name);
        if (queue == null) {
            return CompletableFuture.completedFuture(0L);
        }
        DeleteQueueIfOwner change = new DeleteQueueIfOwner(name, owner);
        CompletionStage<Long> deleted = ifUnused || ifEmpty
                ? deleteIf(queue, change, new DeletionRequest(ifUnused, ifEmpty, submitter.author()))
                : deleteUnconditionally(queue, change);
        return deleted.exceptionallyCompose(
                error -> isNotFound(error) ? CompletableFuture.completedFuture(0L) : failed(translate(error)));
    }

    /** Deletes a closed connection's queue. Fails with NOT_FOUND if it is gone or has been replaced. */
    CompletionStage<?> deleteExclusive(QueueName name, @Nullable QueueOwner owner) {
        QueueHandle queue = services.queues().find(name);
        DeleteQueueIfOwner change = new DeleteQueueIfOwner(name, owner);
        return queue == null
                ? submit(change, 0)
                : queue.drainDeadLetters().thenCompose(pending -> submit(change, pending));
    }

    private CompletionStage<Long> deleteUnconditionally(QueueHandle queue, DeleteQueueIfOwner change) {
        // The count only appears in the response, so do not wait indefinitely for a leader.
        CompletableFuture<@Nullable QueueCounts> fetched = new CompletableFuture<>();
        Cancellable timeout = services.timers().schedule(() -> fetched.complete(null), COUNTS_TIMEOUT_NANOS);
        queue.counts().whenComplete((counts, error) -> fetched.complete(counts));
        return fetched.thenCompose(counts -> {
            timeout.cancel();
            return counts == null
                    ? submit(change, 0).thenApply(outcome -> 0L)
                    : queue.drainDeadLetters()
                            .thenCompose(pending -> submit(change, pending))
                            .thenApply(outcome -> counts.queued());
        });
    }

    private CompletionStage<Long> deleteIf(QueueHandle queue, DeleteQueueIfOwner change, DeletionRequest request) {
        // The leader only checks the conditions of the request.
        DefinitionsImage image = services.definitions().image();
        Outcome expected = change.applyTo(image).outcome();
        String passiveReason = PassiveGuard.refusalReason(change, image);
        if (expected.isRefused()) {
            return failed(DefinitionSubmitter.toException(expected.requireRefusal()));
        } else if (passiveReason != null) {
            return refused(Kind.PRECONDITION_FAILED, passiveReason);
        }
        return queue.drainDeadLetters().thenCompose(pending -> {
            CompletionStage<DeletionRequest.Result> atomic = queue.deleteIf(request);
            if (atomic == null) {
                return requireDeleted(queue, queue.counts().thenApply(counts -> request.evaluate(counts, pending)))
                        .thenCompose(count -> queue.isDeleted()
                                ? CompletableFuture.completedFuture(0L)
                                : submit(change, pending).thenApply(outcome -> count));
            }
            return requireDeleted(queue, atomic).thenCompose(count -> {
                logDropped(queue.name(), request.ifEmpty() ? 0 : pending);
                return services.definitions()
                        .fetchLatest()
                        .thenCompose(latest -> submitter.awaitPropagation())
                        .thenApply(ignored -> count);
            });
        });
    }

    /** Returns the message count of a positive result, and translates any other into the error for the client. */
    private static CompletionStage<Long> requireDeleted(
            QueueHandle queue, CompletionStage<DeletionRequest.Result> response) {
        return response.thenCompose(result -> switch (result.status()) {
                    case DELETED -> CompletableFuture.completedFuture(result.messageCount());
                    case NOT_EMPTY -> conditionFailed(queue, "not empty");
                    case IN_USE -> conditionFailed(queue, "in use");
                    case INCOMPLETE ->
                        conditionFailed(queue, "may have messages on a replica that has not been merged yet");
                })
                .exceptionallyCompose(error -> {
                    if (!isNotFound(error)) {
                        return failed(error);
                    }
                    return queue.isDeleted()
                            ? CompletableFuture.completedFuture(0L)
                            : conditionFailed(queue, "has no leader: whether it is empty or used is not known");
                });
    }

    private static CompletionStage<Long> conditionFailed(QueueHandle queue, String reason) {
        return refused(Kind.PRECONDITION_FAILED, "queue " + queue.name() + " " + reason);
    }

    private CompletionStage<Void> submit(DeleteQueueIfOwner change, long pendingDeadLetters) {
        return submitter.submit(change).thenRun(() -> logDropped(change.queue(), pendingDeadLetters));
    }

    private static void logDropped(QueueName queue, long pendingDeadLetters) {
        if (pendingDeadLetters > 0) {
            LOG.warn(
                    "queue {} was deleted with {} dead letters that their targets had not accepted",
                    queue,
                    pendingDeadLetters);
        }
    }
}
