package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The progress of a rebalance, which runs in the background. Any thread. */
public final class RebalanceTracker {
    final CompletableFuture<Boolean> end = new CompletableFuture<>();
    final AtomicInteger replicasMoved = new AtomicInteger();

    private final RebalancePlanner.Plan plan;
    private volatile Map<Long, NodeName> leaders;

    RebalanceTracker(RebalancePlanner.Plan plan) {
        this.plan = plan;
        this.leaders = plan.leaders();
    }

    /** One that had nothing to do. */
    public static RebalanceTracker none() {
        RebalanceTracker none =
                new RebalanceTracker(new RebalancePlanner.Plan(List.of(), List.of(), Map.of(), List.of()));
        none.end.complete(true);
        return none;
    }

    /** The leaders are planned again when the replicas have moved, because that may take long. */
    void replanned(ClusterImage image, Map<Long, NodeName> remaining) {
        Map<Long, NodeName> next = new HashMap<>(leaders);
        next.entrySet().removeIf(each -> !isReached(image, each));
        next.putAll(remaining);
        leaders = next;
    }

    /** @param current is asked last, so that a rebalance that has ended shows all its moves */
    public RebalanceProgress progress(Supplier<ClusterImage> current) {
        boolean hasEnded = end.isDone();
        Map<Long, NodeName> wanted = leaders;
        ClusterImage image = current.get();
        int moved = (int) wanted.entrySet().stream()
                .filter(each -> isReached(image, each))
                .count();
        return new RebalanceProgress(
                wanted.size(), moved, hasEnded, plan.replicas().size(), replicasMoved.get(), plan.notes());
    }

    /** A deleted queue needs no move. */
    private static boolean isReached(ClusterImage image, Map.Entry<Long, NodeName> leader) {
        QueuePlacement queue = image.placement(leader.getKey());
        return queue == null || queue.isLedBy(leader.getValue());
    }
}
