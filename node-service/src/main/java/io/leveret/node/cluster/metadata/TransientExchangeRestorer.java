package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preserves non-durable exchanges during a rolling upgrade. Until {@link Feature#TRANSIENT_EXCHANGES} is enabled, every
 * node must delete such an exchange when the last process that predates it exits. This class redeclares the exchange
 * and its bindings, and blocks routing on this node in the meantime. Each upgraded node does so; the commands are
 * idempotent.
 *
 * <p>Thread-safe. Holds only the deleted definitions that are still to be restored.
 */
public final class TransientExchangeRestorer implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(TransientExchangeRestorer.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final MetadataStore store;
    private final SerialExecutor executor;

    /** Changes still to be proposed, in dependency order. */
    private final Set<DefinitionChange> pending = new LinkedHashSet<>();

    private @Nullable CompletableFuture<@Nullable Void> restoreFuture;
    /** Metadata images with a lower log index may lack the restored exchanges and bindings. */
    private volatile long firstCompleteIndex = Long.MIN_VALUE;

    private boolean isStarted;

    public TransientExchangeRestorer(MetadataStore store, SerialExecutor executor) {
        this.store = store;
        this.executor = executor;
    }

    /** Starts restoring exchanges that are deleted from now on. Idempotent. */
    public synchronized void start() {
        if (!isStarted) {
            isStarted = true;
            store.addEarlyListener(this);
        }
    }

    /** Whether the metadata image contains all exchanges and bindings that had to be restored. */
    public boolean isComplete(ClusterImage image) {
        return image.index() >= firstCompleteIndex;
    }

    /** Completes when nothing is left to restore. */
    public synchronized CompletionStage<@Nullable Void> whenComplete() {
        return restoreFuture == null ? CompletableFuture.completedFuture(null) : restoreFuture;
    }

    @Override
    public synchronized void onMetadataChanged(ClusterDelta delta, ClusterImage next) {
        DefinitionsDelta changes = delta.definitions();
        if (!pending.isEmpty()) {
            // Skip what another node has already restored. Redeclaring it could undo a client's later deletion.
            changes.exchangesDeclared()
                    .forEach(exchange -> pending.remove(new DefinitionChange.DeclareExchange(exchange)));
            changes.queuesDeclared().stream()
                    .filter(DelayQueue::isDelayQueue)
                    .forEach(queue -> pending.remove(new DefinitionChange.DeclareQueue(queue, null)));
            changes.bindingsAdded().forEach(binding -> pending.remove(new DefinitionChange.Bind(binding)));
        }
        if (delta.nodes().isEmpty() || changes.exchangesDeleted().isEmpty()) {
            return;
        }
        // This listener runs before the change is visible, so the store still returns the previous definitions.
        List<DefinitionChange> restores = restoringChanges(store.image(), changes);
        if (!restores.isEmpty()) {
            pending.addAll(restores);
            firstCompleteIndex = Long.MAX_VALUE;
            if (restoreFuture == null) {
                restoreFuture = new CompletableFuture<>();
                executor.execute(this::restore);
            }
        }
    }

    /** Returns the changes that restore the deleted exchanges and bindings, except those tied to a lost queue. */
    private static List<DefinitionChange> restoringChanges(DefinitionsImage before, DefinitionsDelta changes) {
        DefinitionsImage desired = new DefinitionChange.DeleteLost(
                        changes.queuesDeleted().stream()
                                .filter(queue -> !DelayQueue.isDelayQueue(queue))
                                .map(queue -> queue.name())
                                .toList(),
                        List.of())
                .applyTo(before)
                .image();
        List<DefinitionChange> result = new ArrayList<>();
        changes.queuesDeleted().stream()
                .filter(queue -> desired.queue(queue.name()) != null)
                .forEach(queue -> result.add(new DefinitionChange.DeclareQueue(queue, null)));
        changes.exchangesDeleted().stream()
                .filter(exchange -> desired.exchange(exchange.name()) != null)
                .forEach(exchange -> result.add(new DefinitionChange.DeclareExchange(exchange)));
        changes.bindingsRemoved().stream()
                .filter(desired::hasBinding)
                .forEach(binding -> result.add(new DefinitionChange.Bind(binding)));
        return result;
    }

    private void restore() {
        store.clusterUpToDate()
                .thenCompose(image -> proposePending())
                .whenComplete((ignored, failure) -> executor.execute(() -> onAttemptFinished(failure != null)));
    }

    /** Proposes all changes in one batch, so that old nodes rarely see an exchange without its bindings. */
    private CompletionStage<?> proposePending() {
        List<DefinitionChange> changes;
        synchronized (this) {
            changes = List.copyOf(pending);
        }
        List<CompletableFuture<Outcome>> outcomes = changes.stream()
                .map(change -> propose(change).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .thenRun(() -> removeDone(changes, outcomes));
    }

    private CompletionStage<Outcome> propose(DefinitionChange change) {
        // Queues need submit() to choose their nodes. Other changes skip it to avoid the limits on new definitions.
        return change instanceof DefinitionChange.DeclareQueue
                ? store.submit(change)
                : store.propose(new ClusterCommand.Define(change));
    }

    /**
     * Removes completed changes from the pending set. A change may have been refused only because it overtook one that
     * it depends on, so refused changes are dropped only after an attempt in which nothing succeeded.
     */
    private synchronized void removeDone(List<DefinitionChange> changes, List<CompletableFuture<Outcome>> outcomes) {
        boolean hasProgress =
                outcomes.stream().anyMatch(future -> !future.join().isRefused());
        for (int i = 0; i < changes.size(); i++) {
            if (!hasProgress || !outcomes.get(i).join().isRefused()) {
                pending.remove(changes.get(i));
            }
        }
    }

    private void onAttemptFinished(boolean hasFailed) {
        CompletableFuture<@Nullable Void> finished;
        synchronized (this) {
            if (hasFailed || !pending.isEmpty()) {
                executor.schedule(this::restore, hasFailed ? RETRY_NANOS : 0);
                return;
            }
            firstCompleteIndex = store.cluster().index();
            finished = restoreFuture;
            restoreFuture = null;
        }
        LOG.info("restored the non-durable exchanges that the rule of an earlier release had deleted");
        if (finished != null) {
            finished.complete(null);
        }
    }
}
