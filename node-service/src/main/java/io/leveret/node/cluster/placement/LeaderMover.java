package io.leveret.node.cluster.placement;

import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Moves queue leaders by requesting a graceful handover from each. A move takes a moment, because consumers first
 * settle their deliveries and the delivery state is handed to the next leader. A leader that does not finish in time is
 * replaced without a handover.
 */
final class LeaderMover {
    /** Timeout for a leader handover. Covers the wait for consumers' acks, a commit and a metadata update. */
    static final long HANDOVER_TIMEOUT_NANOS = Duration.ofSeconds(4).toNanos();

    /** Maximum number of leaders moved together. Queues pause while they move, and larger batches take longer. */
    private static final int MAX_BATCH_SIZE = 100;

    private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(20).toNanos();

    /** A leader ignores a request that arrives before it has learnt that the target is in sync, so it is repeated. */
    private static final int POLLS_PER_REQUEST = 10;

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final Consumer<Move.Step> moveRequester;

    /** @param moveRequester requests a planned move from a queue's leader; the request may be lost */
    LeaderMover(MetadataStore store, SerialExecutor executor, NodeClock clock, Consumer<Move.Step> moveRequester) {
        this.store = store;
        this.executor = executor;
        this.clock = clock;
        this.moveRequester = moveRequester;
    }

    /** Moves the leaders. Completes when each move is done, refused or obsolete. May be called from any thread. */
    CompletionStage<Outcome> move(List<Move.Step> steps) {
        if (steps.size() <= MAX_BATCH_SIZE) {
            return moveBatch(steps);
        }
        return moveBatch(steps.subList(0, MAX_BATCH_SIZE))
                .thenCompose(result -> move(steps.subList(MAX_BATCH_SIZE, steps.size())));
    }

    private CompletionStage<Outcome> moveBatch(List<Move.Step> steps) {
        CompletableFuture<Outcome> result = new CompletableFuture<>();
        steps.forEach(moveRequester);
        long deadline = clock.nanoTime() + HANDOVER_TIMEOUT_NANOS;
        executor.execute(() -> pollMoves(steps, 1, deadline, result));
        return result;
    }

    private void pollMoves(List<Move.Step> steps, int poll, long deadline, CompletableFuture<Outcome> result) {
        ClusterImage image = store.cluster();
        List<Move.Step> remaining = steps.stream()
                .filter(step -> {
                    QueuePlacement placement = image.placement(step.incarnation());
                    return placement != null && placement.epoch() == step.epoch();
                })
                .toList();
        if (remaining.isEmpty()) {
            result.complete(Outcome.UPDATED);
        } else if (clock.nanoTime() - deadline < 0) {
            if (poll % POLLS_PER_REQUEST == 0) {
                remaining.forEach(moveRequester);
            }
            executor.schedule(() -> pollMoves(remaining, poll + 1, deadline, result), POLL_INTERVAL_NANOS);
        } else {
            store.propose(new Move(remaining)).whenComplete((outcome, failure) -> {
                if (failure == null) {
                    result.complete(outcome);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }
    }
}
