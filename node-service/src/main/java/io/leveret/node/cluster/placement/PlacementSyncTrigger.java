package io.leveret.node.cluster.placement;

import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.ReplicaMove;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Has this node's leaders synchronise their mirrors where the placement {@linkplain PlacementPlanner#needsSync needs that}. It
 * repeats the request, because a leader forgets it when it sees nothing to copy. Owned by its executor, and ends with it. Bound: a
 * name for each local leader with an abandoned replica.
 */
public final class PlacementSyncTrigger {
    private static final long LOOK_NANOS = Duration.ofMillis(500).toNanos();

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final Consumer<QueueName> synchronise;
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    private final Set<QueueName> merging = new HashSet<>();

    private PlacementSyncTrigger(MetadataStore store, SerialExecutor executor, Consumer<QueueName> synchronise) {
        this.store = store;
        this.executor = executor;
        this.synchronise = synchronise;
    }

    /** @param synchronise does what {@code sync_queue} does */
    public static void start(MetadataStore store, SerialExecutor executor, Consumer<QueueName> synchronise) {
        PlacementSyncTrigger sync = new PlacementSyncTrigger(store, executor, synchronise);
        store.addListener(sync::changed);
        sync.changed(ClusterDelta.RELOAD, store.cluster());
        executor.execute(sync::look);
    }

    private void changed(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()) {
            image.placements().values().forEach(this::note);
        }
        delta.placements().forEach(each -> note(each.after()));
    }

    private void note(@Nullable QueuePlacement queue) {
        if (queue != null && isMerging(queue)) {
            executor.execute(() -> merging.add(queue.queue()));
        }
    }

    private boolean isMerging(@Nullable QueuePlacement queue) {
        return queue != null
                && queue.isLedBy(store.localNode())
                && !queue.abandoned().isEmpty();
    }

    private void look() {
        executor.schedule(this::look, LOOK_NANOS);
        PlannedLoads loads = new PlannedLoads(store.cluster());
        ClusterImage image = loads.image();
        merging.removeIf(each -> !isMerging(image.placement(each)));
        merging.forEach(each -> ask(loads, image.placement(each)));
        for (String task : ReplicaMove.tasks(image).keySet()) {
            ReplicaMove move = ReplicaMove.parse(image, task);
            ask(loads, move == null ? null : image.placement(move.incarnation()));
        }
    }

    private void ask(PlannedLoads loads, @Nullable QueuePlacement queue) {
        if (queue == null || !queue.isLedBy(store.localNode()) || !PlacementPlanner.hasLateMirror(loads, queue)) {
            return;
        }
        // The placement controller reports a queue whose policy cannot be read.
        FaultIsolation.faultOf(() -> {
            if (PlacementPlanner.needsSync(
                    loads, queue, matchers.mirroring(loads.image().definitions(), queue.queue()))) {
                synchronise.accept(queue.queue());
            }
        });
    }
}
