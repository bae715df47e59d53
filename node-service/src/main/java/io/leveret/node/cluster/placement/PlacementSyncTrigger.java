package io.leveret.node.cluster.placement;

import io.leveret.model.QueueName;
import io.leveret.model.definition.MirroringPolicy;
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
 * Makes local leaders synchronise their mirrors when the placement {@linkplain PlacementPlanner#needsSync requires it},
 * and optionally whenever a mirror is new. The request is repeated, because a leader drops it if there is nothing to
 * copy yet. Owned by its executor, and runs until that shuts down. Holds only the names of the locally led queues that
 * have a replica to merge or a new mirror.
 */
public final class PlacementSyncTrigger {
    private static final long POLL_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    private final MetadataStore store;
    private final SerialExecutor executor;
    private final Consumer<QueueName> syncAction;
    private final boolean syncsNewMirrors;
    private final PolicyMatcherCache matchers = new PolicyMatcherCache();
    private final Set<QueueName> pendingQueues = new HashSet<>();

    private PlacementSyncTrigger(
            MetadataStore store, SerialExecutor executor, Consumer<QueueName> syncAction, boolean syncsNewMirrors) {
        this.store = store;
        this.executor = executor;
        this.syncAction = syncAction;
        this.syncsNewMirrors = syncsNewMirrors;
    }

    /**
     * @param syncAction triggers the equivalent of {@code sync_queue}
     * @param syncsNewMirrors whether to synchronise new mirrors in manual mode too. Where hosts are replaced without an
     *     operator, a backlog would otherwise be lost with the last of the original hosts.
     */
    public static void start(
            MetadataStore store, SerialExecutor executor, Consumer<QueueName> syncAction, boolean syncsNewMirrors) {
        PlacementSyncTrigger trigger = new PlacementSyncTrigger(store, executor, syncAction, syncsNewMirrors);
        store.addListener(trigger::onMetadataChanged);
        trigger.onMetadataChanged(ClusterDelta.RELOAD, store.cluster());
        executor.execute(trigger::poll);
    }

    private void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload()) {
            image.placements().values().forEach(this::trackIfPending);
        }
        delta.placements().forEach(change -> trackIfPending(change.after()));
    }

    private void trackIfPending(@Nullable QueuePlacement queue) {
        if (queue != null && isPending(queue)) {
            executor.execute(() -> pendingQueues.add(queue.queue()));
        }
    }

    private boolean isPending(@Nullable QueuePlacement queue) {
        return queue != null
                && queue.isLedBy(store.localNode())
                && (!queue.abandoned().isEmpty() || (syncsNewMirrors && hasNewMirror(queue)));
    }

    /** Whether a mirror has never been in sync. */
    private static boolean hasNewMirror(QueuePlacement queue) {
        return queue.replicas().stream().anyMatch(replica -> !replica.isInSync() && replica.leftAt() == 0);
    }

    private void poll() {
        executor.schedule(this::poll, POLL_INTERVAL_NANOS);
        PlannedLoads loads = new PlannedLoads(store.cluster());
        ClusterImage image = loads.image();
        pendingQueues.removeIf(queue -> !isPending(image.placement(queue)));
        pendingQueues.forEach(queue -> syncIfNeeded(loads, image.placement(queue)));
        for (String task : ReplicaMove.tasks(image).keySet()) {
            ReplicaMove move = ReplicaMove.parse(image, task);
            syncIfNeeded(loads, move == null ? null : image.placement(move.incarnation()));
        }
    }

    private void syncIfNeeded(PlannedLoads loads, @Nullable QueuePlacement queue) {
        if (queue == null
                || !queue.isLedBy(store.localNode())
                || !PlacementPlanner.hasLiveUnsyncedMirror(loads, queue)) {
            return;
        }
        // Ignore errors: the placement controller already reports queues whose policy cannot be read.
        FaultIsolation.runCatching(() -> {
            MirroringPolicy policy = matchers.mirroring(loads.image().definitions(), queue.queue());
            boolean isManual = policy != null && !policy.isSyncAutomatic();
            if ((syncsNewMirrors && isManual && hasNewMirror(queue))
                    || PlacementPlanner.needsSync(loads, queue, policy)) {
                syncAction.accept(queue.queue());
            }
        });
    }
}
