package io.leveret.node.cluster.raft;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.DefinitionLimits;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.ReplicaChoice;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Makes commands of changes to definitions, within their limits, and chooses the nodes of new queues. Any thread. */
final class ChangeProposals {
    private final MetadataStore store;
    private final ReplicaChoice choice;
    private final DefinitionLimits limits;
    private final BiFunction<ClusterCommand, String, CompletionStage<Outcome>> propose;

    /** @param propose proposes a command for an author */
    ChangeProposals(
            MetadataStore store,
            ReplicaChoice choice,
            BiFunction<ClusterCommand, String, CompletionStage<Outcome>> propose) {
        this.store = store;
        this.choice = choice;
        this.propose = propose;
        this.limits =
                new DefinitionLimits(store.localNode(), Runtime.getRuntime().maxMemory());
        store.addListener(limits);
    }

    CompletionStage<Outcome> submit(DefinitionChange change, String author) {
        return limits.admit(change, store.cluster(), () -> propose(change, author));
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
