package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.placement.PlacementController;
import io.leveret.node.cluster.placement.RebalancePlanner;
import io.leveret.node.cluster.placement.RebalanceTracker;
import io.leveret.node.control.spi.ControlContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Connects the control API to the placement controller. The controller is set when the broker starts. Before that no
 * queue moves.
 */
public final class ClusterPlanner implements ControlContext.Planner {
    private final RebalancePlanner forecast = new RebalancePlanner();
    private volatile @Nullable PlacementController controller;
    private volatile @Nullable RebalanceTracker rebalancing;

    public void controller(PlacementController started) {
        controller = started;
    }

    @Override
    public CompletionStage<?> rebalance(ToLongFunction<QueueName> weights, boolean movesReplicas) {
        PlacementController running = controller;
        return (running == null
                        ? CompletableFuture.completedFuture(RebalanceTracker.none())
                        : running.rebalance(weights, movesReplicas))
                .thenAccept(begun -> rebalancing = begun);
    }

    @Override
    public @Nullable RebalanceProgress rebalanceProgress(Supplier<ClusterImage> current) {
        RebalanceTracker last = rebalancing;
        return last == null ? null : last.progress(current);
    }

    @Override
    public RebalancePlan rebalancePlan(ClusterImage image, ToLongFunction<QueueName> weights, boolean movesReplicas) {
        return forecast.rebalance(image, weights, movesReplicas);
    }

    @Override
    public CompletionStage<Integer> cancelRebalance() {
        PlacementController running = controller;
        return running == null ? CompletableFuture.completedFuture(0) : running.cancelRebalance();
    }

    @Override
    public CompletionStage<Boolean> moveLeader(QueueName queue, NodeName to) {
        PlacementController running = controller;
        return running == null
                ? CompletableFuture.completedFuture(false)
                : running.moveLeaders(List.of(queue), to).thenApply(tried -> tried > 0);
    }

    @Override
    public Map<QueueName, String> failures() {
        PlacementController running = controller;
        return running == null ? Map.of() : running.failures();
    }

    /** See {@link PlacementController#bringBack}. */
    public void bringBack(List<QueueName> queues) {
        PlacementController running = controller;
        if (running != null) {
            running.bringBack(queues);
        }
    }
}
