package io.leveret.node.broker.vhost;

import static io.leveret.node.broker.vhost.DefinitionSubmitter.failed;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.isNotFound;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.refused;
import static io.leveret.node.broker.vhost.DefinitionSubmitter.translate;

import io.leveret.model.QueueName;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.node.broker.definitions.DefinitionChange.DeleteQueueIfOwner;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PassiveGuard;
import io.leveret.node.broker.definitions.QueueOwner;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.broker.vhost.BrokerException.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes queues for clients. A queue first forwards its pending dead letters, because a client that has rejected a
 * message cannot know when it has left. Thread-safe.
 */
final class QueueDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(QueueDeletions.class);

    private final VhostServices services;
    private final DefinitionSubmitter submitter;
    private final RemovalReporter removals;

    QueueDeletions(VhostServices services, DefinitionSubmitter submitter, RemovalReporter removals) {
        this.services = services;
        this.submitter = submitter;
        this.removals = removals;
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
        boolean isReported = removals.covers(queue.name());
        return removals.fetchCounts(queue).thenCompose(counts -> {
            if (counts == null) {
                CompletionStage<Long> deleted = submit(change, 0).thenApply(outcome -> 0L);
                return isReported ? report(queue, deleted, DroppedMessages.UNKNOWN) : deleted;
            }
            return queue.drainDeadLetters().thenCompose(pending -> {
                Supplier<CompletionStage<Long>> deletion =
                        () -> submit(change, pending).thenApply(outcome -> counts.queued());
                if (!isReported) {
                    return deletion.get();
                }
                return counts.unacked() == 0
                        ? report(queue, deletion.get(), DroppedMessages.NONE)
                        : countUnacked(queue).thenCompose(unacked -> report(queue, deletion.get(), unacked));
            });
        });
    }

    /**
     * Counts the messages that the response to the client omits. Pending dead letters are among them, so this must
     * follow their drain. Unlike {@link QueueHandle#counts}, it is not a use of the queue.
     */
    private static CompletionStage<DroppedMessages> countUnacked(QueueHandle queue) {
        return queue.statistics().thenApply(stats -> {
            if (stats != null) {
                return DroppedMessages.exactly(stats.unacked());
            }
            return queue.isDeleted() ? DroppedMessages.NONE : DroppedMessages.UNKNOWN;
        });
    }

    private CompletionStage<Long> report(QueueHandle queue, CompletionStage<Long> deleted, DroppedMessages unacked) {
        return deleted.thenApply(queued -> {
            removals.report(Removal.ofDeletion(queue.name(), unacked.plus(DroppedMessages.exactly(queued))));
            return queued;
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
        boolean isReported = removals.covers(queue.name());
        return queue.drainDeadLetters()
                .thenCompose(pending -> isReported
                        ? countUnacked(queue)
                                .thenCompose(unacked ->
                                        report(queue, deleteDrained(queue, change, request, pending), unacked))
                        : deleteDrained(queue, change, request, pending));
    }

    private CompletionStage<Long> deleteDrained(
            QueueHandle queue, DeleteQueueIfOwner change, DeletionRequest request, long pending) {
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
