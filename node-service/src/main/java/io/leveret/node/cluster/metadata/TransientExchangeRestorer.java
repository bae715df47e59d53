package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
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
 * Keeps non-durable exchanges through a rolling upgrade. Until {@link Feature#TRANSIENT_EXCHANGES} is enabled, every node must
 * delete such an exchange when the last process that predates it ends. This class declares the exchange and its bindings again,
 * and keeps this node from routing in between. Each upgraded node does so; the commands are idempotent.
 *
 * <p>Thread-safe. Bound: the deleted definitions.
 */
public final class TransientExchangeRestorer implements MetadataListener {
    private static final Logger LOG = LoggerFactory.getLogger(TransientExchangeRestorer.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final MetadataStore store;
    private final SerialExecutor executor;

    /** In the order in which they depend on each other. */
    private final Set<DefinitionChange> pending = new LinkedHashSet<>();

    private @Nullable CompletableFuture<@Nullable Void> restoring;
    /** Images before this index may lack what was restored. */
    private volatile long completeFrom = Long.MIN_VALUE;

    private boolean isStarted;

    public TransientExchangeRestorer(MetadataStore store, SerialExecutor executor) {
        this.store = store;
        this.executor = executor;
    }

    /** Restores what is deleted from now on. Idempotent. */
    public synchronized void start() {
        if (!isStarted) {
            isStarted = true;
            store.addEarlyListener(this);
        }
    }

    /** Whether the image lacks nothing that is to be restored. */
    public boolean isComplete(ClusterImage image) {
        return image.index() >= completeFrom;
    }

    /** Completes when nothing is left to restore. */
    public synchronized CompletionStage<@Nullable Void> whenComplete() {
        return restoring == null ? CompletableFuture.completedFuture(null) : restoring;
    }

    @Override
    public synchronized void changed(ClusterDelta delta, ClusterImage next) {
        DefinitionsDelta changes = delta.definitions();
        if (!pending.isEmpty()) {
            // Another node was faster. A second declaration could undo a client's later deletion.
            changes.exchangesDeclared().forEach(each -> pending.remove(new DefinitionChange.DeclareExchange(each)));
            changes.queuesDeclared().stream()
                    .filter(DelayQueue::isOne)
                    .forEach(each -> pending.remove(new DefinitionChange.DeclareQueue(each, null)));
            changes.bindingsAdded().forEach(each -> pending.remove(new DefinitionChange.Bind(each)));
        }
        if (delta.nodes().isEmpty() || changes.exchangesDeleted().isEmpty()) {
            return;
        }
        // An early listener still sees the previous image in the store.
        List<DefinitionChange> undo = undo(store.image(), changes);
        if (!undo.isEmpty()) {
            pending.addAll(undo);
            completeFrom = Long.MAX_VALUE;
            if (restoring == null) {
                restoring = new CompletableFuture<>();
                executor.execute(this::restore);
            }
        }
    }

    /** The changes that restore the deleted exchanges, except for what went with the queues of the node. */
    private static List<DefinitionChange> undo(DefinitionsImage before, DefinitionsDelta changes) {
        DefinitionsImage wanted = new DefinitionChange.DeleteLost(
                        changes.queuesDeleted().stream()
                                .filter(queue -> !DelayQueue.isOne(queue))
                                .map(queue -> queue.name())
                                .toList(),
                        List.of())
                .applyTo(before)
                .image();
        List<DefinitionChange> undo = new ArrayList<>();
        changes.queuesDeleted().stream()
                .filter(queue -> wanted.queue(queue.name()) != null)
                .forEach(queue -> undo.add(new DefinitionChange.DeclareQueue(queue, null)));
        changes.exchangesDeleted().stream()
                .filter(exchange -> wanted.exchange(exchange.name()) != null)
                .forEach(exchange -> undo.add(new DefinitionChange.DeclareExchange(exchange)));
        changes.bindingsRemoved().stream()
                .filter(wanted::hasBinding)
                .forEach(binding -> undo.add(new DefinitionChange.Bind(binding)));
        return undo;
    }

    private void restore() {
        store.clusterUpToDate()
                .thenCompose(image -> proposePending())
                .whenComplete((done, failure) -> executor.execute(() -> onAttemptEnded(failure != null)));
    }

    /** Proposes everything together, so that it shares log entries, and old nodes hardly see an exchange without its bindings. */
    private CompletionStage<?> proposePending() {
        List<DefinitionChange> changes;
        synchronized (this) {
            changes = List.copyOf(pending);
        }
        List<CompletableFuture<Outcome>> outcomes = changes.stream()
                .map(change -> propose(change).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .thenRun(() -> removeSettled(changes, outcomes));
    }

    private CompletionStage<Outcome> propose(DefinitionChange change) {
        // Only submit chooses the nodes of a queue. The others bypass it, because its limits apply to new definitions.
        return change instanceof DefinitionChange.DeclareQueue
                ? store.submit(change)
                : store.propose(new ClusterCommand.Define(change));
    }

    /** A refused change may have overtaken one that it depends on, so it is given up only after an attempt without progress. */
    private synchronized void removeSettled(List<DefinitionChange> changes, List<CompletableFuture<Outcome>> outcomes) {
        boolean hasProgress = outcomes.stream().anyMatch(each -> !each.join().isRefused());
        for (int i = 0; i < changes.size(); i++) {
            if (!hasProgress || !outcomes.get(i).join().isRefused()) {
                pending.remove(changes.get(i));
            }
        }
    }

    private void onAttemptEnded(boolean hasFailed) {
        CompletableFuture<@Nullable Void> finished;
        synchronized (this) {
            if (hasFailed || !pending.isEmpty()) {
                executor.schedule(this::restore, hasFailed ? RETRY_NANOS : 0);
                return;
            }
            completeFrom = store.cluster().index();
            finished = restoring;
            restoring = null;
        }
        LOG.info("restored the non-durable exchanges that the rule of an earlier release had deleted");
        if (finished != null) {
            finished.complete(null);
        }
    }
}
