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
 * The exclusive queues of each connection of this node, so that they can be deleted with the connection without a
 * search through all queues. A name is noted before the declaration is submitted, so that the queue is found even if
 * the answer comes late or never. Any thread. Bound: twice as many names as a connection has had queues at a time.
 */
final class ExclusiveQueues {
    private static final int MIN_PRUNE_THRESHOLD = 16;

    private final Definitions definitions;
    private final ConcurrentMap<String, OwnedQueues> byOwner = new ConcurrentHashMap<>();
    private final ConcurrentMap<QueueName, CompletableFuture<?>> deletions = new ConcurrentHashMap<>();

    ExclusiveQueues(Definitions definitions) {
        this.definitions = definitions;
    }

    /** Notes a queue that is about to be declared. */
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

    /** Forgets the owner; completes with its queues when nothing that it declared is still being decided. */
    CompletionStage<Set<QueueName>> remove(String owner) {
        OwnedQueues owned = byOwner.remove(owner);
        return owned == null
                ? CompletableFuture.completedFuture(Set.of())
                : CompletableFuture.allOf(owned.names.values().toArray(CompletableFuture<?>[]::new))
                        .thenApply(ignored -> owned.pruneDeleted());
    }

    /** Notes that the queue of a connection that has ended is being deleted. */
    void trackDeletion(QueueName queue, CompletableFuture<?> future) {
        deletions.put(queue, future);
        future.whenComplete((result, error) -> deletions.remove(queue, future));
    }

    /** Completes when the queue is deleted, or null if nobody deletes it because its connection has ended. */
    @Nullable
    CompletableFuture<?> pendingDeletion(QueueName queue) {
        return deletions.get(queue);
    }

    /** The queues of one owner. Changed only under the lock of its entry, or after its removal. */
    private final class OwnedQueues {
        /** Each completes with true when its declarations are answered, and with false if one may still take effect. */
        private final Map<QueueName, CompletableFuture<Boolean>> names = new HashMap<>();

        private int pruneThreshold = MIN_PRUNE_THRESHOLD;

        void add(QueueName queue, CompletableFuture<Boolean> isOutcomeKnown) {
            names.merge(queue, isOutcomeKnown, (earlier, next) -> earlier.thenCombine(next, Boolean::logicalAnd));
            if (names.size() >= pruneThreshold) {
                pruneThreshold =
                        Math.max(MIN_PRUNE_THRESHOLD, 2 * pruneDeleted().size());
            }
        }

        /** A queue may end before its connection in many ways: deleted, expired, or with its last consumer. */
        Set<QueueName> pruneDeleted() {
            names.entrySet()
                    .removeIf(entry -> entry.getValue().getNow(false)
                            && definitions.image().owner(entry.getKey()) == null);
            return names.keySet();
        }
    }

    /** The number of names that are noted for an owner. */
    int trackedCount(String owner) {
        OwnedQueues owned = byOwner.get(owner);
        return owned == null ? 0 : owned.names.size();
    }
}
