package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Controls which nodes host each queue's leader and mirrors. */
public interface PlacementControl {
    /**
     * Spreads replicas and leaders evenly across the nodes by queue weight. Queues of weight 0 are not moved. The
     * stage completes once the moves are planned; they then run in the background.
     */
    CompletionStage<?> rebalance(ToLongFunction<QueueName> weights, boolean movesReplicas);

    /** Returns the progress of the last rebalance that this node started, or null if there was none. */
    @Nullable
    RebalanceProgress rebalanceProgress(Supplier<ClusterImage> imageSupplier);

    /** Returns the moves that a rebalance would make, without executing them. */
    RebalancePlan rebalancePlan(ClusterImage image, ToLongFunction<QueueName> weights, boolean movesReplicas);

    /** Cancels the rebalance, and completes with the number of replica moves cancelled. */
    CompletionStage<Integer> cancelRebalance();

    /**
     * Moves a queue's leadership to an in-sync mirror. Completes when the attempt has finished, or with false if
     * the node is not eligible to lead the queue.
     */
    CompletionStage<Boolean> moveLeader(QueueName queue, NodeName target);

    /** Returns the queues whose mirrors this node failed to assign to nodes, each with the error message. */
    Map<QueueName, String> failures();
}
