package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.Definitions;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the exclusive queues of each local connection, so that they can be deleted with it without scanning all
 * queues. A name is registered before its declaration is submitted, so the queue is found even if the response is late
 * or lost. Thread-safe. Tracks at most twice a connection's peak number of queues.
 */
final class ExclusiveQueues {
    private static final int MIN_PRUNE_THRESHOLD = 16;

    private final Definitions definitions;
    private final ConcurrentMap<String, OwnedQueues> byOwner = new ConcurrentHashMap<>();
    private final ConcurrentMap<QueueName, CompletableFuture<?>> deletions = new ConcurrentHashMap<>();

    ExclusiveQueues(Definitions definitions) {
        this.definitions = definitions;
    }

    /** Registers a queue that is being declared. */
    void trackDeclaration(String owner, QueueName queue, CompletionStage<?> future) {
        CompletableFuture<Boolean> isOutcomeKnown = future.handle((result, error) -> error == null || isRefusal(error))
                .toCompletableFuture();
        byOwner.compute(owner, (key, existing) -> {
            OwnedQueues owned = existing == null ? new OwnedQueues() : existing;
            owned.add(queue, isOutcomeKnown);
            return owned;
        });
    }

    private static boolean isRefusal(Throwable error) {
        return DefinitionSubmitter.translate(error) instanceof BrokerException refusal
                && refusal.kind() != BrokerException.Kind.INTERNAL_ERROR;
    }

    /** Stops tracking a connection. Completes with its exclusive queues once its declarations have finished. */
    CompletionStage<Set<QueueName>> remove(String owner) {
        OwnedQueues owned = byOwner.remove(owner);
        return owned == null
                ? CompletableFuture.completedFuture(Set.of())
                : CompletableFuture.allOf(owned.names.values().toArray(CompletableFuture<?>[]::new))
                        .thenApply(ignored -> owned.pruneDeleted());
    }

    /** Records that a closed connection's queue is being deleted. */
    void trackDeletion(QueueName queue, CompletableFuture<?> future) {
        deletions.put(queue, future);
        future.whenComplete((result, error) -> deletions.remove(queue, future));
    }

    /** Returns the pending deletion of a closed connection's queue, or null if there is none. */
    @Nullable
    CompletableFuture<?> pendingDeletion(QueueName queue) {
        return deletions.get(queue);
    }

    /** The exclusive queues of one connection. Modified only within {@code byOwner.compute}, or after removal. */
    private final class OwnedQueues {
        /** Per queue, a future that yields true if its declarations are final, or false if one may still apply. */
        private final Map<QueueName, CompletableFuture<Boolean>> names = new HashMap<>();

        private int pruneThreshold = MIN_PRUNE_THRESHOLD;

        void add(QueueName queue, CompletableFuture<Boolean> isOutcomeKnown) {
            names.merge(queue, isOutcomeKnown, (earlier, next) -> earlier.thenCombine(next, Boolean::logicalAnd));
            if (names.size() >= pruneThreshold) {
                pruneThreshold =
                        Math.max(MIN_PRUNE_THRESHOLD, 2 * pruneDeleted().size());
            }
        }

        /** Removes the queues that have been deleted or have expired, and returns the rest. */
        Set<QueueName> pruneDeleted() {
            names.entrySet()
                    .removeIf(entry -> entry.getValue().getNow(false)
                            && definitions.image().owner(entry.getKey()) == null);
            return names.keySet();
        }
    }

    /** Returns the number of queue names tracked for a connection. */
    int trackedCount(String owner) {
        OwnedQueues owned = byOwner.get(owner);
        return owned == null ? 0 : owned.names.size();
    }
}
