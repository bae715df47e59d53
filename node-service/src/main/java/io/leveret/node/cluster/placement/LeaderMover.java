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
 * Moves leaders: it asks each to begin a planned move. That takes a moment, because the consumers first settle their
 * deliveries, and the next leader learns what was delivered. A leader that does not finish in time is replaced without
 * its help.
 */
final class LeaderMover {
    /** Longer than the time that a leader gives its consumers, with a commit and a command after it. */
    static final long PATIENCE_NANOS = Duration.ofSeconds(4).toNanos();

    /** A queue pauses while it moves, and the pause grows with the number of queues that move with it. */
    private static final int TOGETHER_MAX = 100;

    private static final long LOOK_NANOS = Duration.ofMillis(20).toNanos();

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final Consumer<Move.Step> asks;

    /** @param asks asks the leader of a queue to begin a planned move; the request may be lost */
    LeaderMover(MetadataStore store, SerialExecutor executor, NodeClock clock, Consumer<Move.Step> asks) {
        this.store = store;
        this.executor = executor;
        this.clock = clock;
        this.asks = asks;
    }

    /** Any thread. @return a stage that completes when each step took effect, was refused, or is obsolete */
    CompletionStage<Outcome> move(List<Move.Step> steps) {
        if (steps.size() <= TOGETHER_MAX) {
            return moveTogether(steps);
        }
        return moveTogether(steps.subList(0, TOGETHER_MAX))
                .thenCompose(done -> move(steps.subList(TOGETHER_MAX, steps.size())));
    }

    private CompletionStage<Outcome> moveTogether(List<Move.Step> steps) {
        CompletableFuture<Outcome> done = new CompletableFuture<>();
        steps.forEach(asks);
        long deadline = clock.nanoTime() + PATIENCE_NANOS;
        executor.execute(() -> look(steps, deadline, done));
        return done;
    }

    private void look(List<Move.Step> steps, long deadline, CompletableFuture<Outcome> done) {
        ClusterImage image = store.cluster();
        List<Move.Step> left = steps.stream()
                .filter(each -> {
                    QueuePlacement placement = image.placement(each.incarnation());
                    return placement != null && placement.epoch() == each.epoch();
                })
                .toList();
        if (left.isEmpty()) {
            done.complete(Outcome.UPDATED);
        } else if (clock.nanoTime() - deadline < 0) {
            executor.schedule(() -> look(left, deadline, done), LOOK_NANOS);
        } else {
            store.propose(new Move(left)).whenComplete((outcome, failure) -> {
                if (failure == null) {
                    done.complete(outcome);
                } else {
                    done.completeExceptionally(failure);
                }
            });
        }
    }
}
