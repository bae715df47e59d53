package io.leveret.node.cluster.placement;

import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.cluster.metadata.ClusterCommand.Move;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The moves of a rebalance, which run in the background. */
public record Rebalancing(List<Move.Step> steps, CompletableFuture<?> end) {
    public static final Rebalancing NONE = new Rebalancing(List.of(), CompletableFuture.completedFuture(true));

    /** @param current is asked last, so that a rebalance that has ended shows all its moves */
    public RebalanceProgress progress(Supplier<ClusterImage> current) {
        boolean hasEnded = end.isDone();
        ClusterImage image = current.get();
        int moved = 0;
        for (Move.Step each : steps) {
            QueuePlacement queue = image.placement(each.incarnation());
            // A deleted queue needs no move.
            moved += queue == null || queue.isLedBy(each.to()) ? 1 : 0;
        }
        return new RebalanceProgress(steps.size(), moved, hasEnded);
    }
}
