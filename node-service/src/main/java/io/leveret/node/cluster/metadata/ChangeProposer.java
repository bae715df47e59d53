package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.definitions.PassiveGuard;
import io.leveret.node.runtime.HeapBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Makes commands of changes to definitions, within their limits, and chooses the nodes of new queues. Any thread. */
public final class ChangeProposer {
    private final MetadataStore store;
    private final ReplicaSelector choice;
    private final DefinitionLimits limits;
    private final BiFunction<ClusterCommand, String, CompletionStage<Outcome>> propose;

    /** @param propose proposes a command for an author */
    public ChangeProposer(
            MetadataStore store,
            ReplicaSelector choice,
            BiFunction<ClusterCommand, String, CompletionStage<Outcome>> propose) {
        this.store = store;
        this.choice = choice;
        this.propose = propose;
        this.limits = new DefinitionLimits(store.localNode(), HeapBudget.heapBytes());
        store.addListener(limits);
    }

    public DefinitionLimits limits() {
        return limits;
    }

    public CompletionStage<Outcome> submit(DefinitionChange change, String author) {
        String refusal = PassiveGuard.refusal(change, store.image());
        if (refusal != null) {
            return CompletableFuture.completedFuture(Outcome.refused(RefusalKind.PRECONDITION_FAILED, refusal));
        }
        DefinitionChange plain =
                change instanceof DefinitionChange.Replicated replicated ? replicated.change() : change;
        // A queue needs a command of its own. A late one does no harm after a promotion.
        return limits.admit(
                plain,
                store.cluster(),
                () -> propose(plain instanceof DefinitionChange.DeclareQueue ? plain : change, author));
    }

    private CompletionStage<Outcome> propose(DefinitionChange change, String author) {
        if (!(change instanceof DefinitionChange.DeclareQueue declare)) {
            return propose.apply(new ClusterCommand.Define(change), author);
        }
        return propose.apply(placed(declare, store.cluster()), author).thenCompose(outcome -> {
            if (outcome.isRefused() && outcome.requireRefusal().kind() == RefusalKind.UNAVAILABLE) {
                // All chosen nodes have gone in the meantime. The second choice uses an image that shows this.
                return store.clusterUpToDate().thenCompose(newest -> propose.apply(placed(declare, newest), author));
            }
            return CompletableFuture.completedFuture(outcome);
        });
    }

    private ClusterCommand placed(DefinitionChange.DeclareQueue declare, ClusterImage newest) {
        return new ClusterCommand.Declare(declare, choice.choose(newest, declare, store.localNode()));
    }
}
