package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.DeletionRequest.Result;
import io.leveret.node.broker.queue.DeletionRequest.Status;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.core.QueueLeader;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.context.UsageSource;
import io.leveret.node.cluster.replication.core.ReplicaSet;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a locally led queue if it is empty or unused. From the check until the command is applied or refused, the
 * leader is <em>fenced</em>: it takes no messages and no consumers. The command names the epoch, so it has no effect
 * once another leader may have taken any. Deterministic; owned by the queue's executor.
 */
public final class ConditionalDeleter {
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LeaderDriver driver;
    private final ServingState serving;
    private final SerialExecutor executor;
    private final Supplier<ClusterImage> metadata;
    private final BiFunction<ClusterCommand, String, CompletionStage<Outcome>> proposer;

    /** @param proposer proposes a command for an author, and fails if the outcome is unknown */
    public ConditionalDeleter(
            LeaderDriver driver,
            SerialExecutor executor,
            Supplier<ClusterImage> metadata,
            BiFunction<ClusterCommand, String, CompletionStage<Outcome>> proposer) {
        this.driver = driver;
        this.serving = driver.serving();
        this.executor = executor;
        this.metadata = metadata;
        this.proposer = proposer;
    }

    /**
     * Deletes the queue if it meets the conditions. The stage fails if this leader cannot decide that now.
     *
     * @param idleNanos the result of {@link UsageSource#idleNanos}, if other nodes may have consumers
     */
    public CompletionStage<Result> deleteIf(DeletionRequest request, long idleNanos) {
        if (!serving.allows(Operation.DELETE)) {
            return CompletableFuture.failedFuture(undecided());
        }
        QueueLeader queue = driver.queue();
        Result result = request.evaluate(queue.counts(), queue.statistics().pendingDeadLetters());
        if (result.status() != Status.DELETED) {
            return CompletableFuture.completedFuture(result);
        } else if (idleNanos == UsageSource.IN_USE) {
            return CompletableFuture.completedFuture(new Result(Status.IN_USE, result.messageCount()));
        } else if (idleNanos == UsageSource.UNKNOWN) {
            return CompletableFuture.failedFuture(undecided());
        } else if (request.ifEmpty() && mayLackMessages()) {
            return CompletableFuture.completedFuture(new Result(Status.INCOMPLETE, 0));
        }
        serving.set(Reason.FENCED, true);
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        propose(request, deleted);
        return deleted.thenApply(ignored -> result);
    }

    private @Nullable QueuePlacement placement() {
        return metadata.get().placement(driver.core().placement().incarnation());
    }

    private boolean mayLackMessages() {
        QueuePlacement placement = placement();
        return placement != null && !placement.awaitedForMerge().isEmpty();
    }

    private void propose(DeletionRequest request, CompletableFuture<Void> deleted) {
        ReplicaSet led = driver.core().placement();
        proposer.apply(
                        new ClusterCommand.DeleteChecked(led.incarnation(), led.epoch(), request.ifEmpty()),
                        request.author())
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            if (failure == null && !outcome.isRefused()) {
                                deleted.complete(null);
                            } else if (failure != null && !serving.has(Reason.CLOSED)) {
                                // The command may still be applied, so the fence must stay until there is an outcome.
                                executor.schedule(() -> propose(request, deleted), RETRY_NANOS);
                            } else {
                                // A refused retry may follow an attempt that has deleted the queue.
                                serving.set(Reason.FENCED, placement() == null);
                                deleted.completeExceptionally(undecided());
                            }
                        },
                        executor);
    }

    private static QueueUnavailableException undecided() {
        return new QueueUnavailableException("the leader cannot check the conditions now");
    }
}
