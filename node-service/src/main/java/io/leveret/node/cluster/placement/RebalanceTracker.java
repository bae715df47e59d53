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
    final CompletableFuture<Boolean> completion = new CompletableFuture<>();
    final AtomicInteger replicasMoved = new AtomicInteger();

    private final RebalancePlanner.Plan plan;
    private volatile Map<Long, NodeName> targetLeaders;

    RebalanceTracker(RebalancePlanner.Plan plan) {
        this.plan = plan;
        this.targetLeaders = plan.newLeaders();
    }

    /** One that had nothing to do. */
    public static RebalanceTracker none() {
        RebalanceTracker tracker =
                new RebalanceTracker(new RebalancePlanner.Plan(List.of(), List.of(), Map.of(), List.of()));
        tracker.completion.complete(true);
        return tracker;
    }

    /** The leaders are planned again when the replicas have moved, because that may take long. */
    void onLeadersReplanned(ClusterImage image, Map<Long, NodeName> remaining) {
        Map<Long, NodeName> updated = new HashMap<>(targetLeaders);
        updated.entrySet().removeIf(entry -> !hasTargetLeader(image, entry));
        updated.putAll(remaining);
        targetLeaders = updated;
    }

    /** @param imageSupplier is asked last, so that a rebalance that has ended shows all its moves */
    public RebalanceProgress progress(Supplier<ClusterImage> imageSupplier) {
        boolean isFinished = completion.isDone();
        Map<Long, NodeName> targets = targetLeaders;
        ClusterImage image = imageSupplier.get();
        int movedCount = (int) targets.entrySet().stream()
                .filter(entry -> hasTargetLeader(image, entry))
                .count();
        return new RebalanceProgress(
                targets.size(), movedCount, isFinished, plan.replicaMoves().size(), replicasMoved.get(), plan.notes());
    }

    /** A deleted queue needs no move. */
    private static boolean hasTargetLeader(ClusterImage image, Map.Entry<Long, NodeName> leader) {
        QueuePlacement queue = image.placement(leader.getKey());
        return queue == null || queue.isLedBy(leader.getValue());
    }
}
