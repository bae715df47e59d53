package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.QueueUnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Gives a {@link RestorePage} to the leader of a queue on this node. Any thread. */
public final class QueueRestore {
    private QueueRestore() {}

    /**
     * Completes when the messages are durable. Fails with {@link QueueUnavailableException} unless the replica leads this
     * epoch until then; the page should then be sent again.
     */
    public static CompletionStage<RestorePage.Progress> put(
            @Nullable LocalReplica replica, long epoch, RestorePage page) {
        if (replica == null) {
            return CompletableFuture.failedFuture(RestoreHandler.leaderChanged());
        }
        CompletableFuture<RestorePage.Progress> future = new CompletableFuture<>();
        // A plain task, so that a fault in it takes the replica out of service as any other does.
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
