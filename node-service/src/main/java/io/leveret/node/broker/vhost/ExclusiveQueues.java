package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The exclusive queues of each connection of this node, so that they can be deleted with the connection without a
 * search through all queues. A name is noted before the declaration is submitted, so that the queue is found even if
 * the answer comes late or never. Any thread.
 */
final class ExclusiveQueues {
    private final ConcurrentMap<String, Owned> byOwner = new ConcurrentHashMap<>();
    private final ConcurrentMap<QueueName, CompletableFuture<?>> deletions = new ConcurrentHashMap<>();

    /** Notes a queue that is about to be declared. */
    void declaring(String owner, QueueName queue, CompletionStage<?> done) {
        byOwner.compute(owner, (key, known) -> {
            Owned owned = known == null ? new Owned(ConcurrentHashMap.newKeySet(), nothing()) : known;
            owned.names.add(queue);
            CompletableFuture<Void> both =
                    owned.pending.thenCombine(done.handle((result, fault) -> result), (a, b) -> null);
            return new Owned(owned.names, both);
        });
    }

    /** The queue was deleted. */
    void deleted(String owner, QueueName queue) {
        byOwner.computeIfPresent(owner, (key, owned) -> {
            owned.names.remove(queue);
            return owned.names.isEmpty() ? null : owned;
        });
    }

    /** Forgets the owner; completes with its queues when nothing that it declared is still being decided. */
    CompletionStage<Set<QueueName>> remove(String owner) {
        Owned owned = byOwner.remove(owner);
        return owned == null
                ? CompletableFuture.completedFuture(Set.of())
                : owned.pending.thenApply(nothing -> Set.copyOf(owned.names));
    }

    /** Notes that the queue of a connection that has ended is being deleted. */
    void deleting(QueueName queue, CompletableFuture<?> done) {
        deletions.put(queue, done);
        done.whenComplete((result, fault) -> deletions.remove(queue, done));
    }

    /** Completes when the queue is deleted, or null if nobody deletes it because its connection has ended. */
    @Nullable
    CompletableFuture<?> deletion(QueueName queue) {
        return deletions.get(queue);
    }

    private static CompletableFuture<Void> nothing() {
        return CompletableFuture.completedFuture(null);
    }

    /** The queues of one owner, and the stage that completes when its last declaration is decided. */
    private record Owned(Set<QueueName> names, CompletableFuture<Void> pending) {}
}
