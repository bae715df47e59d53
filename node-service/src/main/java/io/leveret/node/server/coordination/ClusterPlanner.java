package io.leveret.node.server.coordination;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.placement.PlacementController;
import io.leveret.node.cluster.placement.Reachability;
import io.leveret.node.cluster.placement.RebalancePlanner;
import io.leveret.node.cluster.placement.RebalanceTracker;
import io.leveret.node.control.spi.PlacementControl;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Exposes the placement controller to the control API. Requests do nothing until the broker has started. */
public final class ClusterPlanner implements PlacementControl {
    private final RebalancePlanner forecast = new RebalancePlanner(this::reachability);
    private volatile @Nullable PlacementController controller;
    private volatile @Nullable RebalanceTracker rebalanceTracker;

    public void setController(PlacementController newController) {
        controller = newController;
    }

    private Reachability reachability() {
        PlacementController current = controller;
        return current == null ? Reachability.UNKNOWN : current.reachability();
    }

    @Override
    public CompletionStage<?> rebalance(ToLongFunction<QueueName> weights, boolean movesReplicas) {
        PlacementController current = controller;
        return (current == null
                        ? CompletableFuture.completedFuture(RebalanceTracker.none())
                        : current.rebalance(weights, movesReplicas))
                .thenAccept(started -> rebalanceTracker = started);
    }

    @Override
    public @Nullable RebalanceProgress rebalanceProgress(Supplier<ClusterImage> imageSupplier) {
        RebalanceTracker last = rebalanceTracker;
        return last == null ? null : last.progress(imageSupplier);
    }

    @Override
    public RebalancePlan rebalancePlan(ClusterImage image, ToLongFunction<QueueName> weights, boolean movesReplicas) {
        return forecast.preview(image, weights, movesReplicas);
    }

    @Override
    public CompletionStage<Integer> cancelRebalance() {
        PlacementController current = controller;
        return current == null ? CompletableFuture.completedFuture(0) : current.cancelRebalance();
    }

    @Override
    public CompletionStage<Boolean> moveLeader(QueueName queue, NodeName target) {
        PlacementController current = controller;
        return current == null
                ? CompletableFuture.completedFuture(false)
                : current.moveLeaders(List.of(queue), target).thenApply(attempts -> attempts > 0);
    }

    @Override
    public Map<QueueName, String> failures() {
        PlacementController current = controller;
        return current == null ? Map.of() : current.failures();
    }

    /** Moves the leaders of these queues back to this node. See {@link PlacementController#moveLeadersToLocalNode}. */
    public void moveLeadersBack(List<QueueName> queues) {
        PlacementController current = controller;
        if (current != null) {
            current.moveLeadersToLocalNode(queues);
        }
    }
}
