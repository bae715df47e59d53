package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.definitions.PassiveGuard;
import io.leveret.node.runtime.HeapBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Proposes definition changes as commands, enforcing limits and choosing the nodes for new queues. Thread-safe. */
public final class ChangeProposer {
    private final MetadataStore store;
    private final ReplicaSelector selector;
    private final DefinitionLimits limits;
    private final BiFunction<ClusterCommand, String, CompletionStage<Outcome>> proposer;
    private final PendingDeclarations pending = new PendingDeclarations();

    /** @param proposer proposes a command on behalf of an author */
    public ChangeProposer(
            MetadataStore store,
            ReplicaSelector selector,
            BiFunction<ClusterCommand, String, CompletionStage<Outcome>> proposer) {
        this.store = store;
        this.selector = selector;
        this.proposer = proposer;
        this.limits = new DefinitionLimits(store.localNode(), HeapBudget.heapBytes());
        store.addListener(limits);
    }

    public DefinitionLimits limits() {
        return limits;
    }

    public CompletionStage<Outcome> submit(DefinitionChange change, String author) {
        String refusal = PassiveGuard.refusalReason(change, store.image());
        if (refusal != null) {
            return refused(refusal);
        }
        DefinitionChange inner = unwrap(change);
        // Unwrap a replicated queue declaration, as it needs a Declare command. That is harmless even after failover.
        return limits.admit(
                inner,
                store.cluster(),
                () -> propose(inner instanceof DefinitionChange.DeclareQueue ? inner : change, author));
    }

    /** Proposes changes as one command. Refused until all nodes support that. */
    public CompletionStage<Outcome> declareAll(List<DefinitionChange> declarations, String author) {
        ClusterImage image = store.cluster();
        if (!image.isEnabled(Feature.DECLARATION_BATCHES)) {
            return refused("feature flag " + Feature.DECLARATION_BATCHES.flag() + " is not enabled");
        }
        List<ClusterCommand> steps = new ArrayList<>();
        ClusterImage planned = pending.addTo(image);
        int plannedSteps = 0;
        boolean hasPairedVhost = !image.definitions().internal().replications().isEmpty();
        for (DefinitionChange change : declarations) {
            // The guard, and the placement of a queue, depend on the earlier steps. Nothing else needs them applied.
            while (plannedSteps < steps.size()
                    && (hasPairedVhost || unwrap(change) instanceof DefinitionChange.DeclareQueue)) {
                planned = planned.apply(planned.index() + 1, steps.get(plannedSteps++))
                        .image();
            }
            String refusal = PassiveGuard.refusalReason(change, planned.definitions());
            if (refusal != null) {
                return refused(refusal);
            }
            ClusterCommand step = unwrap(change) instanceof DefinitionChange.DeclareQueue declare
                    ? declareCommand(declare, planned)
                    : new ClusterCommand.Define(change);
            steps.add(step);
        }
        return limits.admitAll(
                declarations.stream().map(ChangeProposer::unwrap).toList(),
                image,
                () -> pending.track(steps, image, proposer.apply(new ClusterCommand.DeclareAll(steps), author)));
    }

    private static DefinitionChange unwrap(DefinitionChange change) {
        return change instanceof DefinitionChange.Replicated replicated ? replicated.change() : change;
    }

    private static CompletionStage<Outcome> refused(String reason) {
        return CompletableFuture.completedFuture(Outcome.refused(RefusalKind.PRECONDITION_FAILED, reason));
    }

    private CompletionStage<Outcome> propose(DefinitionChange change, String author) {
        if (!store.cluster().isEnabled(Feature.ATOMIC_DELETION)) {
            if (change instanceof DefinitionChange.DeleteQueueIfOwner delete) {
                return deleteByIncarnation(delete, author);
            } else if (change instanceof DefinitionChange.DeleteParameterIfEqual delete) {
                return propose(delete.unconditional(), author);
            }
        }
        if (!(change instanceof DefinitionChange.DeclareQueue declare)) {
            return proposer.apply(new ClusterCommand.Define(change), author);
        }
        return proposeQueue(declare, store.cluster(), author).thenCompose(outcome -> {
            if (outcome.isRefused() && outcome.requireRefusal().kind() == RefusalKind.UNAVAILABLE) {
                // All chosen nodes have gone down in the meantime. Choose again from the latest metadata.
                return store.clusterUpToDate().thenCompose(image -> proposeQueue(declare, image, author));
            }
            return CompletableFuture.completedFuture(outcome);
        });
    }

    private CompletionStage<Outcome> proposeQueue(
            DefinitionChange.DeclareQueue declare, ClusterImage image, String author) {
        ClusterCommand command = declareCommand(declare, pending.addTo(image));
        return pending.track(List.of(command), image, proposer.apply(command, author));
    }

    /** Checks the owner locally, and deletes exactly that queue with a command that older releases can apply. */
    private CompletionStage<Outcome> deleteByIncarnation(DefinitionChange.DeleteQueueIfOwner delete, String author) {
        ClusterImage image = store.cluster();
        Outcome expected = delete.applyTo(image.definitions()).outcome();
        QueuePlacement placement = image.placement(delete.queue());
        if (expected.isRefused() || placement == null) {
            return CompletableFuture.completedFuture(expected);
        }
        return proposer.apply(new ClusterCommand.Delete(List.of(placement.incarnation())), author)
                .thenApply(outcome -> outcome.isRefused()
                        ? Outcome.refused(RefusalKind.NOT_FOUND, "no queue " + delete.queue())
                        : outcome);
    }

    private ClusterCommand declareCommand(DefinitionChange.DeclareQueue declare, ClusterImage image) {
        return new ClusterCommand.Declare(declare, selector.choose(image, declare, store.localNode()));
    }
}
