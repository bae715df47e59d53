package io.leveret.node.cluster.replication;

import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.replication.leader.Leadership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The local replica of a queue, for as long as it leads one epoch.
 *
 * @param replica null if this node has none
 * @param refusal the message of the {@link QueueUnavailableException} if the replica does not lead the epoch
 */
public record LocalLeader(@Nullable LocalReplica replica, long epoch, String refusal) {
    /** Runs the action on the queue's executor. Thread-safe. */
    public <T extends @Nullable Object> CompletionStage<T> call(Function<Leadership, CompletionStage<T>> action) {
        return replica == null
                ? CompletableFuture.failedFuture(new QueueUnavailableException(refusal))
                : CompletableFuture.completedFuture(this)
                        .thenComposeAsync(leader -> action.apply(leader.require()), replica.executor());
    }

    /** Returns the leadership, or throws if it has ended. Call on the queue's executor. */
    Leadership require() {
        Leadership leadership = replica == null ? null : replica.leadership(epoch);
        if (leadership == null) {
            throw new QueueUnavailableException(refusal);
        }
        return leadership;
    }
}
