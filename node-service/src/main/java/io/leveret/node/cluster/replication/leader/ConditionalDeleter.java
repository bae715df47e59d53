package io.leveret.node.cluster.replication.leader;

import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.VhostReplicationState;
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
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.context.ReplicaContext;
import io.leveret.node.cluster.replication.context.UsageSource;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.runtime.Cancellable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a locally led queue if it is empty or unused. From the check until the command is applied or refused, the
 * leader is <em>fenced</em>: it takes no messages and no consumers. The command names the epoch, so it has no effect
 * once another leader may have taken any. Owned by the queue's executor.
 */
final class ConditionalDeleter {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final DeletionRequest IF_EMPTY = new DeletionRequest(false, true, Definitions.INTERNAL_AUTHOR);

    private final ReplicaComponents replica;
    private final ReplicaContext context;
    private final LeaderCore core;
    private final QueueLeader queue;
    private final ServingState serving;

    private @Nullable Cancellable orphanTimer;

    ConditionalDeleter(ReplicaComponents replica, LeaderCore core, LeaderDriver driver) {
        this.replica = replica;
        this.context = replica.context();
        this.core = core;
        this.queue = driver.queue();
        this.serving = driver.serving();
    }

    void start() {
        if (QueueKind.of(replica.name()) == QueueKind.DELAY) {
            scheduleOrphanCheck(false);
        }
    }

    /**
     * Deletes the queue if it meets the conditions. The stage fails if this leader cannot decide that now.
     *
     * @param seesAllConsumers false if other nodes may have consumers that have not subscribed at this leader yet
     */
    CompletionStage<Result> deleteIf(DeletionRequest request, boolean seesAllConsumers) {
        if (!request.ifUnused() || seesAllConsumers) {
            return decide(request, Long.MAX_VALUE);
        }
        return context.origins().usage()
                .idleNanos(replica.incarnation())
                .thenComposeAsync(idleNanos -> decide(request, idleNanos), replica.executor());
    }

    private CompletionStage<Result> decide(DeletionRequest request, long idleNanos) {
        if (!serving.allows(Operation.DELETE)) {
            return CompletableFuture.failedFuture(undecided());
        }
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
        return context.store.cluster().placement(replica.incarnation());
    }

    private boolean mayLackMessages() {
        QueuePlacement placement = placement();
        return placement != null && !placement.awaitedForMerge().isEmpty();
    }

    private void propose(DeletionRequest request, CompletableFuture<Void> deleted) {
        ClusterCommand command =
                new ClusterCommand.DeleteChecked(replica.incarnation(), core.epoch(), request.ifEmpty());
        context.store
                .propose(command, request.author())
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            if (failure == null && !outcome.isRefused()) {
                                deleted.complete(null);
                            } else if (failure != null && !serving.has(Reason.CLOSED)) {
                                // The command may still be applied, so the fence must stay until there is an outcome.
                                replica.executor().schedule(() -> propose(request, deleted), RETRY_NANOS);
                            } else {
                                // A refused retry may follow an attempt that has deleted the queue.
                                serving.set(Reason.FENCED, placement() == null);
                                deleted.completeExceptionally(undecided());
                            }
                        },
                        replica.executor());
    }

    private static QueueUnavailableException undecided() {
        return new QueueUnavailableException("the leader cannot check the conditions now");
    }

    private void scheduleOrphanCheck(boolean wasOrphan) {
        long delayNanos = Math.max(RETRY_NANOS, context.settings.autoDeleteGraceNanos());
        orphanTimer = replica.executor().schedule(() -> checkOrphan(wasOrphan), delayNanos);
    }

    /** Deletes an empty delay queue that has no exchange twice in a row. A new one is declared before its exchange. */
    private void checkOrphan(boolean wasOrphan) {
        ClusterImage image = context.store.cluster();
        boolean isOrphan = DelayQueue.isOrphan(replica.name(), image.definitions())
                && image.definitions().role(replica.name().vhost()) == VhostReplicationState.Role.ACTIVE
                && new FeatureFlags(image).isEnabled(Feature.ATOMIC_DELETION);
        if (isOrphan && wasOrphan && replica.state().queue().live().count() == 0) {
            deleteIf(IF_EMPTY, true);
        }
        scheduleOrphanCheck(isOrphan);
    }

    void close() {
        if (orphanTimer != null) {
            orphanTimer.cancel();
        }
    }
}
