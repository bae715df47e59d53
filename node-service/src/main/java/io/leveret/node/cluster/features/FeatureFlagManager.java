package io.leveret.node.cluster.features;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.Worker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's side of the {@link FeatureFlags} protocol, and maintains its {@link FeatureFile}. If a flag from a
 * later release is enabled, it stops the node before the next log entry is applied. Runs on its own thread. At most one
 * batch of proposals is in flight.
 */
public final class FeatureFlagManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureFlagManager.class);
    private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

    private final MetadataStore store;
    private final ConditionLog saveFailure = new ConditionLog(LOG);
    private final FeatureFile file;
    private final FeatureFlags.Announcement announcement;
    private final CompletableFuture<Boolean> announced = new CompletableFuture<>();
    private final Worker worker;
    private CompletableFuture<?> pendingProposals = CompletableFuture.completedFuture(true);
    private List<String> persistedFlags = List.of();

    /** Starts the manager. The store must not have been started yet. */
    public FeatureFlagManager(
            MetadataStore store, FeatureFile file, FeatureFlags.Announcement announcement, FaultHandler faultHandler) {
        this.store = store;
        this.file = file;
        this.announcement = announcement;
        worker = Worker.start("features", this::step, faultHandler);
        MetadataListener listener = (delta, image) -> {
            if (delta.isReload()
                    || !delta.nodes().isEmpty()
                    || delta.definitions().hasParameters()) {
                List<String> unknown = Feature.unknownFlags(new FeatureFlags(image).enabledFlags());
                if (!unknown.isEmpty()) {
                    String reason = Feature.unsupportedMessage("the cluster", unknown);
                    faultHandler.onFatalError(reason, new IllegalStateException(reason));
                }
                worker.wakeUp();
            }
        };
        store.addListener(listener);
    }

    /**
     * Completes when the cluster metadata lists this node's features and zone, shortly after it is marked live, and the
     * flags that all members support are enabled. The definitions that a node loads at startup may need them.
     */
    public CompletionStage<?> whenAnnounced() {
        return announced;
    }

    private long step() {
        FeatureFlags flags = new FeatureFlags(store.cluster());
        ClusterNode localNode = flags.image().node(store.localNode());
        List<DefinitionChange> changes = flags.changesToPropose(store.localNode(), store.boot(), announcement);
        if (localNode != null && localNode.boot() == store.boot() && changes.isEmpty()) {
            announced.complete(true);
        }
        if (!changes.isEmpty() && pendingProposals.isDone()) {
            pendingProposals = CompletableFuture.allOf(changes.stream()
                    .map(change ->
                            store.propose(new ClusterCommand.Define(change)).toCompletableFuture())
                    .toArray(CompletableFuture[]::new));
            pendingProposals.thenRun(() -> worker.wakeUp());
        }
        return persist(flags.enabledFlags()) && changes.isEmpty() ? Worker.UNTIL_WOKEN : RETRY_NANOS;
    }

    private boolean persist(List<String> enabled) {
        try {
            if (!enabled.equals(persistedFlags)) {
                file.add(enabled);
                persistedFlags = enabled;
                saveFailure.reset();
                LOG.info("enabled feature flags: {}", enabled);
            }
            return true;
        } catch (IOException e) {
            saveFailure.report("cannot save the feature flags, will retry: {}", Causes.describe(e));
            return false;
        }
    }

    /** Stops the thread, and persists the latest flags. */
    @Override
    public void close() {
        worker.close();
        persist(new FeatureFlags(store.cluster()).enabledFlags());
    }
}
