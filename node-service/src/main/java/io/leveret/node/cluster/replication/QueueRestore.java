package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.QueueUnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes a {@link RestorePage} to the local leader of a queue. Thread-safe. */
public final class QueueRestore {
    private QueueRestore() {}

    /**
     * Completes when the messages are durable. A {@link QueueUnavailableException} means that the replica did not lead
     * this epoch throughout, and that the page should be resent.
     */
    public static CompletionStage<RestorePage.Progress> put(
            @Nullable LocalReplica replica, long epoch, RestorePage page) {
        if (replica == null) {
            return CompletableFuture.failedFuture(RestoreHandler.leaderChanged());
        }
        CompletableFuture<RestorePage.Progress> future = new CompletableFuture<>();
        // Use a plain task, so that an exception takes the replica out of service as usual.
        replica.executor().execute(() -> {
            Leadership leadership = replica.leadership(epoch);
            if (leadership == null) {
                future.completeExceptionally(RestoreHandler.leaderChanged());
            } else {
                leadership.restore(page, future);
            }
        });
        return future;
    }
}
