package io.leveret.node.cluster.metadata;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.definitions.PredeclaredExchanges;
import io.leveret.node.cluster.metadata.ClusterCommand.Define;
import io.leveret.node.cluster.metadata.ClusterCommand.Join;
import java.util.function.Function;

/**
 * Converts metadata commands and snapshots from storage format 1 to the current format. Each node converts its own
 * files, and their snapshots end at different entries, so a converted snapshot must equal the result of applying the
 * converted entries that precede it.
 *
 * <p>Format 1 counted replica generations per queue, and numbered journal streams by queue incarnation. The incarnation
 * therefore becomes the generation, and later generations start above all incarnations. A replica that was re-added
 * while its node was down keeps its messages, and is compared with the leader like any lagging replica. Deterministic.
 */
final class V1MetadataRules {
    /** Upper bound for the number of entries in a metadata log of storage format 1. */
    private static final long MAX_INDEX = 1L << 40;

    private V1MetadataRules() {}

    /** @param rules applies a command to the edit */
    static Outcome apply(ClusterEdit edit, ClusterCommand command, Function<ClusterCommand, Outcome> rules) {
        edit.isV1Command = true;
        Outcome outcome = bindsEventExchange(command)
                ? Outcome.refused(RefusalKind.NOT_FOUND, "no exchange " + PredeclaredExchanges.EVENTS)
                : rules.apply(command instanceof Join join ? withNewGenerations(join) : command);
        renumber(edit);
        return outcome;
    }

    /** Converts the replica ids (generations) of all changed placements from storage format 1 to the current one. */
    static void renumber(ClusterEdit edit) {
        for (ClusterDelta.PlacementChange change : edit.delta(null).placements()) {
            QueuePlacement placement = change.after();
            if (placement != null) {
                edit.put(withNewGenerations(placement));
            }
        }
        edit.lastReplicaGeneration = edit.nextAbove(0) + MAX_INDEX;
    }

    private static QueuePlacement withNewGenerations(QueuePlacement queue) {
        return queue.withEachReplica(replica -> new Replica(
                replica.node(),
                queue.incarnation(),
                replica.leftAt(),
                replica.isInSync(),
                replica.isHolder(),
                replica.isAbandoned()));
    }

    /** Converts a join's replica generations. Outdated steps are still rejected, by their placement version. */
    private static Join withNewGenerations(Join join) {
        return new Join(join.steps().stream()
                .map(step -> new Join.Step(
                        step.incarnation(), step.node(), step.epoch(), step.version(), step.boot(), step.incarnation()))
                .toList());
    }

    /** Whether the command binds the event exchange, which did not exist in storage format 1. */
    private static boolean bindsEventExchange(ClusterCommand command) {
        if (!(command instanceof Define define && define.change() instanceof DefinitionChange.Bind bind)) {
            return false;
        }
        BindingDefinition binding = bind.binding();
        var eventExchange =
                new BindingDefinition.Destination(BindingDefinition.Kind.EXCHANGE, PredeclaredExchanges.EVENTS.value());
        return binding.source().equals(PredeclaredExchanges.EVENTS)
                || (binding.vhost().equals(PredeclaredExchanges.EVENTS.vhost())
                        && binding.destination().equals(eventExchange));
    }
}
