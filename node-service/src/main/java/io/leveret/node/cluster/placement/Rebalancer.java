package io.leveret.node.cluster.placement;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveTask;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeTask;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.cluster.metadata.TaskOwner;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rebalances that this node is asked for. It only records each {@link ReplicaMove} in the metadata, and removes the record
 * when the move is done or has become impossible. The placement controller takes the steps, so a move is as safe as a change of
 * policy, and is undone by the usual rules if this node fails.
 *
 * <p>Owned by its executor. Bounds: one rebalance, which a later one replaces, and {@link #MOVES_MAX} moves at a time.
 */
final class Rebalancer {
    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);
    /** Each move keeps one more copy of its queue on disk. */
    static final int MOVES_MAX = 32;

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final LeaderMover leaders;
    private final RebalancePlanner forecast = new RebalancePlanner();
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    /** Tasks whose removal is proposed, and not answered. */
    private final Set<String> leaving = new HashSet<>();

    private @Nullable ReplicaPhase run;

    Rebalancer(MetadataStore store, SerialExecutor executor, LeaderMover leaders) {
        this.store = store;
        this.executor = executor;
        this.leaders = leaders;
    }

    /** Any thread. See {@link PlacementController#rebalance}. */
    CompletionStage<RebalanceTracker> begin(ToLongFunction<QueueName> weights, boolean movesReplicas) {
        return store.clusterUpToDate().thenApply(image -> {
            RebalancePlanner.Plan plan = forecast.plan(image, weights, movesReplicas);
            LOG.info(
                    "rebalance: {} replicas and {} leaders to move",
                    plan.replicas().size(),
                    plan.leaders().size());
            RebalanceTracker progress = new RebalanceTracker(plan);
            executor.execute(() -> {
                if (run != null) {
                    run.progress.end.complete(false);
                }
                run = plan.replicas().isEmpty() ? null : new ReplicaPhase(plan, progress, weights);
                if (run == null) {
                    leaders.move(plan.steps()).whenComplete((done, failure) -> progress.end.complete(true));
                }
            });
            return progress;
        });
    }

    /** Any thread. See {@link PlacementController#cancelRebalance}. */
    CompletionStage<Integer> cancel() {
        return store.clusterUpToDate().thenCompose(image -> {
            CompletableFuture<?>[] removed = ReplicaMove.tasks(image).entrySet().stream()
                    .map(each -> leave(each.getKey(), each.getValue()).toCompletableFuture())
                    .toArray(CompletableFuture[]::new);
            return CompletableFuture.allOf(removed).thenApply(all -> removed.length);
        });
    }

    private CompletionStage<?> leave(String task, TaskOwner owner) {
        return store.propose(new LeaveTask(task, owner.node(), owner.boot()));
    }

    /** Called some times a second. */
    void look() {
        ClusterImage image = store.cluster();
        if (run != null && run.advance(image)) {
            run = null;
        }
        ReplicaMove.tasks(image).forEach((task, owner) -> {
            boolean isOwn = owner.node().equals(store.localNode()) && owner.boot() == store.boot();
            if (isOwn && !isUnderWay(image, ReplicaMove.parse(image, task))) {
                end(task, owner);
            }
        });
    }

    private void end(String task, TaskOwner owner) {
        if (run != null) {
            run.givenUp.add(task);
        }
        if (leaving.add(task)) {
            leave(task, owner).whenComplete((outcome, failure) -> executor.execute(() -> leaving.remove(task)));
        }
    }

    private boolean isUnderWay(ClusterImage image, @Nullable ReplicaMove move) {
        QueuePlacement queue = move == null ? null : image.placement(move.incarnation());
        return move != null
                && queue != null
                && FaultIsolation.faultOf(() -> matchers.mirroring(image.definitions(), queue.queue())) == null
                && PlacementPlanner.isUnderWay(
                        new PlannedLoads(image), queue, matchers.mirroring(image.definitions(), queue.queue()), move);
    }

    /** A move whose task is proposed. */
    private record StartedMove(ReplicaMove move, String task, CompletableFuture<?> proposal) {}

    /** A rebalance while it moves replicas. */
    private final class ReplicaPhase {
        final RebalanceTracker progress;
        /** Tasks that this node has ended. If another one goes before its move is done, the rebalance is cancelled. */
        final Set<String> givenUp = new HashSet<>();

        private final ToLongFunction<QueueName> weights;
        private final Set<ReplicaMove> waiting;
        private final Map<Long, StartedMove> begun = new HashMap<>();
        private boolean isCancelled;

        ReplicaPhase(RebalancePlanner.Plan plan, RebalanceTracker progress, ToLongFunction<QueueName> weights) {
            this.progress = progress;
            this.weights = weights;
            this.waiting = new LinkedHashSet<>(plan.replicas());
        }

        /** @return whether no replica is left to move */
        boolean advance(ClusterImage image) {
            begun.values().removeIf(each -> each.proposal().isDone() && hasEnded(each));
            if (isCancelled) {
                waiting.clear();
                begun.values().forEach(each -> withdraw(image, each));
            }
            for (Iterator<ReplicaMove> next = waiting.iterator(); next.hasNext() && begun.size() < MOVES_MAX; ) {
                ReplicaMove move = next.next();
                if (!begun.containsKey(move.incarnation())) {
                    next.remove();
                    take(image, move);
                }
            }
            if (!begun.isEmpty()) {
                return false;
            } else if (isCancelled) {
                LOG.warn("rebalance: cancelled after {} replicas", progress.replicasMoved);
                progress.end.complete(false);
            } else {
                moveLeaders();
            }
            return true;
        }

        /** If another rebalance has the task, the proposal is refused, and this one waits for the same move. */
        private void take(ClusterImage image, ReplicaMove move) {
            String task = move.task(image);
            if (task != null) {
                CompletionStage<?> proposal = store.propose(new TakeTask(task, store.localNode(), store.boot()));
                begun.put(move.incarnation(), new StartedMove(move, task, proposal.toCompletableFuture()));
            }
        }

        private void withdraw(ClusterImage image, StartedMove each) {
            TaskOwner owner = image.tasks().get(each.task());
            if (owner != null) {
                end(each.task(), owner);
            }
        }

        private boolean hasEnded(StartedMove each) {
            ClusterImage image = store.cluster(); // has the effect of the proposal
            if (image.tasks().containsKey(each.task())) {
                return false;
            }
            boolean isGivenUp = givenUp.remove(each.task());
            if (each.move().isDone(image)) {
                progress.replicasMoved.incrementAndGet();
            } else if (isGivenUp) {
                LOG.warn(
                        "rebalance: a replica stays on {}, because its queue or {} has changed",
                        each.move().from(),
                        each.move().to());
            } else {
                isCancelled = true;
            }
            return true;
        }

        private void moveLeaders() {
            store.clusterUpToDate()
                    .thenCompose(image -> {
                        RebalancePlanner.Plan rest = forecast.plan(image, weights, false);
                        progress.replanned(image, rest.leaders());
                        return leaders.move(rest.steps());
                    })
                    .whenComplete((done, failure) -> progress.end.complete(true));
        }
    }
}
