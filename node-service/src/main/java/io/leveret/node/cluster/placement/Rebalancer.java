package io.leveret.node.cluster.placement;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterCommand.LeaveTask;
import io.leveret.node.cluster.metadata.ClusterCommand.SetSuccessor;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rebalances requested on this node. It only records each {@link ReplicaMove} in the metadata, and removes the
 * record once the move is complete or impossible. The placement controller performs the steps, so a move is as safe as
 * a policy change, and the normal rules roll it back if this node fails.
 *
 * <p>Owned by its executor. Runs one rebalance at a time, with at most {@link #MAX_CONCURRENT_MOVES} concurrent moves.
 * A new rebalance replaces the current one.
 */
final class Rebalancer {
    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);
    /** Limits disk usage, because each move in progress keeps an extra copy of its queue. */
    static final int MAX_CONCURRENT_MOVES = 32;

    /** Each changed placement is passed to all of the queue's replicas, while their live traffic waits. */
    private static final int MAX_SUCCESSORS_PER_COMMAND = 100;

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final LeaderMover mover;
    private final RebalancePlanner planner;
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    /** Names of the move tasks whose removal from the metadata has been proposed and is still in flight. */
    private final Set<String> releasing = new HashSet<>();

    private @Nullable ReplicaPhase replicaPhase;

    Rebalancer(MetadataStore store, SerialExecutor executor, LeaderMover mover, RebalancePlanner planner) {
        this.store = store;
        this.executor = executor;
        this.mover = mover;
        this.planner = planner;
    }

    /** See {@link PlacementController#rebalance}. Thread-safe. */
    CompletionStage<RebalanceTracker> start(ToLongFunction<QueueName> weights, boolean includeReplicas) {
        return store.clusterUpToDate().thenApply(image -> {
            RebalancePlanner.Plan plan = planner.plan(image, weights, includeReplicas);
            LOG.info(
                    "rebalance: {} replicas and {} leaders to move",
                    plan.replicaMoves().size(),
                    plan.newLeaders().size());
            RebalanceTracker tracker = new RebalanceTracker(plan);
            executor.execute(() -> {
                if (replicaPhase != null) {
                    replicaPhase.tracker.completion.complete(false);
                }
                replicaPhase = plan.replicaMoves().isEmpty() ? null : new ReplicaPhase(plan, tracker, weights);
                if (replicaPhase == null) {
                    finishAfter(mover.move(plan.leaderMoves()), tracker, weights);
                }
            });
            return tracker;
        });
    }

    /** Spreads the successors once the leaders have moved, and then ends the rebalance. */
    private void finishAfter(
            CompletionStage<?> leaderMoves, RebalanceTracker tracker, ToLongFunction<QueueName> weights) {
        leaderMoves
                .thenCompose(ignored -> store.clusterUpToDate())
                .thenCompose(image -> setSuccessors(planner.planSuccessors(image, weights)))
                .whenComplete((ignored, failure) -> {
                    if (failure != null) {
                        LOG.warn("rebalance: interrupted before its last step: {}", failure.toString());
                        tracker.isInterrupted = true;
                    }
                    tracker.completion.complete(true);
                });
    }

    private CompletionStage<?> setSuccessors(List<SetSuccessor.Step> steps) {
        CompletionStage<?> last = CompletableFuture.completedFuture(null);
        for (int from = 0; from < steps.size(); from += MAX_SUCCESSORS_PER_COMMAND) {
            SetSuccessor command = new SetSuccessor(
                    List.copyOf(steps.subList(from, Math.min(steps.size(), from + MAX_SUCCESSORS_PER_COMMAND))));
            last = last.thenCompose(ignored -> store.propose(command));
        }
        return last;
    }

    /** See {@link PlacementController#cancelRebalance}. Thread-safe. */
    CompletionStage<Integer> cancel() {
        return store.clusterUpToDate().thenCompose(image -> {
            CompletableFuture<?>[] releases = ReplicaMove.tasks(image).entrySet().stream()
                    .map(entry ->
                            proposeRelease(entry.getKey(), entry.getValue()).toCompletableFuture())
                    .toArray(CompletableFuture[]::new);
            return CompletableFuture.allOf(releases).thenApply(ignored -> releases.length);
        });
    }

    private CompletionStage<?> proposeRelease(String task, TaskOwner owner) {
        return store.propose(new LeaveTask(task, owner.node(), owner.boot()));
    }

    /** Advances the current rebalance, and removes finished moves from the metadata. Called several times a second. */
    void poll() {
        ClusterImage image = store.cluster();
        if (replicaPhase != null && replicaPhase.advance(image)) {
            replicaPhase = null;
        }
        ReplicaMove.tasks(image).forEach((task, owner) -> {
            boolean isLocal = owner.node().equals(store.localNode()) && owner.boot() == store.boot();
            if (isLocal && !isMoveInProgress(image, ReplicaMove.parse(image, task))) {
                releaseTask(task, owner);
            }
        });
    }

    private void releaseTask(String task, TaskOwner owner) {
        if (replicaPhase != null) {
            replicaPhase.releasedTasks.add(task);
        }
        if (releasing.add(task)) {
            proposeRelease(task, owner)
                    .whenComplete((outcome, failure) -> executor.execute(() -> releasing.remove(task)));
        }
    }

    private boolean isMoveInProgress(ClusterImage image, @Nullable ReplicaMove move) {
        QueuePlacement queue = move == null ? null : image.placement(move.incarnation());
        return move != null
                && queue != null
                && FaultIsolation.runCatching(() -> matchers.mirroring(image.definitions(), queue.queue())) == null
                && PlacementPlanner.isMoveInProgress(
                        new PlannedLoads(image), queue, matchers.mirroring(image.definitions(), queue.queue()), move);
    }

    /** A replica move, with the task name and the proposal that record it in the metadata. */
    private record StartedMove(ReplicaMove move, String task, CompletableFuture<?> proposal) {}

    /** The replica-moving phase of a rebalance. */
    private final class ReplicaPhase {
        final RebalanceTracker tracker;
        /** Move tasks that this node has removed. If any other disappears unfinished, the rebalance was cancelled. */
        final Set<String> releasedTasks = new HashSet<>();

        private final ToLongFunction<QueueName> weights;
        private final Set<ReplicaMove> pendingMoves;
        private final Map<Long, StartedMove> startedMoves = new HashMap<>();
        private boolean isCancelled;

        ReplicaPhase(RebalancePlanner.Plan plan, RebalanceTracker tracker, ToLongFunction<QueueName> weights) {
            this.tracker = tracker;
            this.weights = weights;
            this.pendingMoves = new LinkedHashSet<>(plan.replicaMoves());
        }

        /** Starts and finishes moves. Returns true when no replicas are left to move. */
        boolean advance(ClusterImage image) {
            startedMoves.values().removeIf(move -> move.proposal().isDone() && checkFinished(move));
            if (isCancelled) {
                pendingMoves.clear();
                startedMoves.values().forEach(move -> cancelMove(image, move));
            }
            for (Iterator<ReplicaMove> iterator = pendingMoves.iterator();
                    iterator.hasNext() && startedMoves.size() < MAX_CONCURRENT_MOVES; ) {
                ReplicaMove move = iterator.next();
                if (!startedMoves.containsKey(move.incarnation())) {
                    iterator.remove();
                    claim(image, move);
                }
            }
            if (!startedMoves.isEmpty()) {
                return false;
            } else if (isCancelled) {
                LOG.warn("rebalance: cancelled after {} replicas", tracker.replicasMoved);
                tracker.isCancelled = true;
                tracker.completion.complete(false);
            } else {
                moveLeaders();
            }
            return true;
        }

        /** Starts a move by recording it as a task. If another rebalance has already done so, this one waits for it. */
        private void claim(ClusterImage image, ReplicaMove move) {
            String task = move.taskName(image);
            if (task != null) {
                CompletionStage<?> proposal = store.propose(new TakeTask(task, store.localNode(), store.boot()));
                startedMoves.put(move.incarnation(), new StartedMove(move, task, proposal.toCompletableFuture()));
            }
        }

        private void cancelMove(ClusterImage image, StartedMove started) {
            TaskOwner owner = image.tasks().get(started.task());
            if (owner != null) {
                releaseTask(started.task(), owner);
            }
        }

        private boolean checkFinished(StartedMove started) {
            ClusterImage image = store.cluster(); // the proposal has been applied by now
            if (image.tasks().containsKey(started.task())) {
                return false;
            }
            boolean wasReleasedLocally = releasedTasks.remove(started.task());
            if (started.move().isDone(image)) {
                tracker.replicasMoved.incrementAndGet();
            } else if (wasReleasedLocally) {
                LOG.warn(
                        "rebalance: a replica stays on {}, because its queue or {} has changed",
                        started.move().from(),
                        started.move().to());
            } else {
                isCancelled = true;
            }
            return true;
        }

        private void moveLeaders() {
            CompletionStage<?> moves = store.clusterUpToDate().thenCompose(image -> {
                RebalancePlanner.Plan leaderPlan = planner.plan(image, weights, false);
                tracker.onLeadersReplanned(image, leaderPlan.newLeaders());
                return mover.move(leaderPlan.leaderMoves());
            });
            finishAfter(moves, tracker, weights);
        }
    }
}
