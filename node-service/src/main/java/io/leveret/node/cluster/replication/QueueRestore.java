package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.replication.leader.Leadership;
import io.leveret.node.cluster.replication.leader.RestorePage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes a {@link RestorePage} to the local leader of a queue. Thread-safe. */
public final class QueueRestore {
    private QueueRestore() {}

    /**
     * Appends a page of restored messages, and completes when they are durable. Fails with
     * {@link QueueUnavailableException} if the replica is not the leader or stops leading; resend the page then.
     */
    public static CompletionStage<RestorePage.Progress> put(
            @Nullable LocalReplica replica, long epoch, RestorePage page) {
        if (replica == null) {
            return CompletableFuture.failedFuture(QueueUnavailableException.leaderChanged());
        }
        CompletableFuture<RestorePage.Progress> future = new CompletableFuture<>();
        // Not run inside a future, so that an exception reaches the executor and takes the replica out of service.
        replica.executor().execute(() -> {
            Leadership leadership = replica.leadership(epoch);
            if (leadership == null) {
                future.completeExceptionally(QueueUnavailableException.leaderChanged());
            } else {
                leadership.restoreHandler().put(page, future);
            }
        });
        return future;
    }
}
