package io.leveret.node.cluster.placement;

import io.leveret.model.NodeName;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Tracks the progress of a background rebalance. Thread-safe. */
public final class RebalanceTracker {
    final CompletableFuture<Boolean> completion = new CompletableFuture<>();
    final AtomicInteger replicasMoved = new AtomicInteger();
    volatile boolean isCancelled;
    /** Whether the last steps have an unknown outcome, for example because the cluster lost its majority. */
    volatile boolean isInterrupted;

    private final RebalancePlanner.Plan plan;
    private volatile Map<Long, NodeName> targetLeaders;

    RebalanceTracker(RebalancePlanner.Plan plan) {
        this.plan = plan;
        this.targetLeaders = plan.newLeaders();
    }

    /** Returns a completed rebalance that had nothing to do. */
    public static RebalanceTracker none() {
        RebalanceTracker tracker =
                new RebalanceTracker(new RebalancePlanner.Plan(List.of(), List.of(), Map.of(), List.of()));
        tracker.completion.complete(true);
        return tracker;
    }

    /** Updates the target leaders, which are replanned after the replica moves because those may take a long time. */
    void onLeadersReplanned(ClusterImage image, Map<Long, NodeName> remaining) {
        Map<Long, NodeName> updated = new HashMap<>(targetLeaders);
        updated.entrySet().removeIf(entry -> !hasTargetLeader(image, entry));
        updated.putAll(remaining);
        targetLeaders = updated;
    }

    /** Returns the progress. Reads the metadata last, so that a finished rebalance shows all its moves as done. */
    public RebalanceProgress progress(Supplier<ClusterImage> imageSupplier) {
        boolean isFinished = completion.isDone();
        Map<Long, NodeName> targets = targetLeaders;
        ClusterImage image = imageSupplier.get();
        int moved = (int) targets.entrySet().stream()
                .filter(entry -> hasTargetLeader(image, entry))
                .count();
        List<String> notes = new ArrayList<>(plan.notes());
        if (isInterrupted) {
            notes.add("The rebalance was interrupted, so a failover may not spread the leaders evenly. Run it again.");
        }
        return new RebalanceProgress(
                targets.size(), moved, isFinished, plan.replicaMoves().size(), replicasMoved.get(), notes, isCancelled);
    }

    /** Whether the queue has its target leader, or has been deleted. */
    private static boolean hasTargetLeader(ClusterImage image, Map.Entry<Long, NodeName> leader) {
        QueuePlacement queue = image.placement(leader.getKey());
        return queue == null || queue.isLedBy(leader.getValue());
    }
}
