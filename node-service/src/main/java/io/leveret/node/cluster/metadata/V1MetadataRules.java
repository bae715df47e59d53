package io.leveret.node.cluster.metadata;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.definitions.PredeclaredExchanges;
import io.leveret.node.cluster.metadata.ClusterCommand.Define;
import io.leveret.node.cluster.metadata.ClusterCommand.Join;
import java.util.List;
import java.util.function.Function;

/**
 * What the commands and snapshots of format 1 mean today. Each node converts its own files, whose snapshots end at
 * different entries. So a converted snapshot must equal the result of the converted entries before it.
 *
 * <p>Format 1 counted the generations of replicas for each queue, and numbered journal streams by the incarnation. So the
 * incarnation becomes the generation, and later generations begin above all incarnations. A replica that was added again
 * while its node was down keeps its messages, and is compared with the leader like any that is behind. Pure.
 */
final class V1MetadataRules {
    /** More than any log of format 1 has entries. */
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

    /** Gives the placements that the edit has changed their generations. */
    static void renumber(ClusterEdit edit) {
        for (ClusterDelta.PlacementChange change : edit.delta().placements()) {
            QueuePlacement placement = change.after();
            if (placement != null) {
                edit.put(withNewGenerations(placement));
            }
        }
        edit.lastReplicaGeneration = edit.nextAbove(0) + MAX_INDEX;
    }

    private static QueuePlacement withNewGenerations(QueuePlacement queue) {
        List<Replica> replicas = queue.replicas().stream()
                .map(replica -> new Replica(
                        replica.node(),
                        queue.incarnation(),
                        replica.leftAt(),
                        replica.isInSync(),
                        replica.isHolder(),
                        replica.isAbandoned()))
                .toList();
        return new QueuePlacement(
                queue.queue(),
                queue.incarnation(),
                queue.epoch(),
                queue.leader(),
                queue.version(),
                queue.isOpened(),
                queue.lossyEpoch(),
                queue.isStopped(),
                replicas);
    }

    /** The version in a step is stale whenever its generation is, so the same steps take effect. */
    private static Join withNewGenerations(Join join) {
        return new Join(join.steps().stream()
                .map(step -> new Join.Step(
                        step.incarnation(), step.node(), step.epoch(), step.version(), step.boot(), step.incarnation()))
                .toList());
    }

    /** The exchange for events did not exist yet. */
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
