package io.leveret.node.server.lifecycle;

import io.leveret.model.QueueName;
import io.leveret.node.clients.ClientListeners;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.server.coordination.ClusterPlanner;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements maintenance mode: a draining node closes its client ports, and then its connections at a limited rate. The
 * placement controller moves its queue leaders away, and this class moves them back afterwards. Owned by its executor.
 */
public final class Maintenance implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);
    private static final String CLOSE_REASON = "Node was put into maintenance mode";
    /** Limits the rate at which the other nodes must absorb reconnecting clients and their declarations. */
    private static final int MAX_CLOSES_PER_TICK = 20;

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final MetadataStore store;
    private final ClientListeners listeners;
    private final ConnectionRegistry connections;
    private final ClusterPlanner planner;
    private final SerialExecutor executor;
    /** Connections that are already closing. Skipped, so that an unresponsive client does not delay the rest. */
    private final Set<String> closing = new HashSet<>();

    private List<QueueName> ledQueues = List.of();
    /** Null unless the node is draining. */
    private @Nullable Cancellable closeTimer;

    public Maintenance(MetadataStore store, ClientServer clients, ClusterPlanner planner, SerialExecutor executor) {
        this.store = store;
        this.listeners = clients.listeners();
        this.connections = clients.connections();
        this.planner = planner;
        this.executor = executor;
    }

    /** Starts the listener, and ends any previous maintenance mode, as RabbitMQ scripts expect a restart to do. */
    public CompletionStage<?> start() {
        store.addListener(this);
        return clearPreviousDrain();
    }

    private CompletionStage<Boolean> clearPreviousDrain() {
        if (!store.cluster().isDraining(store.localNode())) {
            return CompletableFuture.completedFuture(true);
        }
        return store.propose(new ClusterCommand.SetDraining(store.localNode(), false))
                .handle((outcome, failure) -> true)
                .thenComposeAsync(ignored -> clearPreviousDrain(), task -> executor.schedule(task, TICK_NANOS));
    }

    @Override
    public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
        if (delta.isReload() || !delta.nodes().isEmpty()) {
            boolean isDraining = image.isDraining(store.localNode());
            connections.refuseForMaintenance(isDraining ? CLOSE_REASON : null);
            listeners.setSuspended(ClientListeners.Suspension.MAINTENANCE, isDraining);
            executor.execute(() -> applyDrainState(image));
        }
    }

    private void applyDrainState(ClusterImage image) {
        boolean isDraining = image.isDraining(store.localNode());
        if (isDraining && closeTimer == null) {
            ledQueues = image.placements().values().stream()
                    .filter(placement -> placement.isLedBy(store.localNode()))
                    .map(QueuePlacement::queue)
                    .toList();
            LOG.info(
                    "maintenance mode: draining {} queue leaders and {} connections",
                    ledQueues.size(),
                    connections.size());
            closeNextBatch();
        } else if (!isDraining && closeTimer != null) {
            LOG.info("this node is revived");
            closeTimer.cancel();
            closeTimer = null;
            closing.clear();
            planner.moveLeadersBack(ledQueues);
        }
    }

    private void closeNextBatch() {
        Set<String> batch = connections.connectionNames().stream()
                .filter(name -> !closing.contains(name))
                .limit(MAX_CLOSES_PER_TICK)
                .collect(Collectors.toSet());
        closing.addAll(batch);
        connections.closeConnections(batch, CLOSE_REASON);
        closeTimer = executor.schedule(this::closeNextBatch, TICK_NANOS);
    }
}
