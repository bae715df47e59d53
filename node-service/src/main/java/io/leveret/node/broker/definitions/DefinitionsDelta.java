package io.leveret.node.broker.definitions;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The effects of one change, including cascading ones. Each list is in the order in which the effects occurred.
 *
 * @param isReload true if a snapshot was installed, in which case the lists are empty and anything may differ
 * @param queuesUpdated the queues whose arguments changed
 * @param policies the vhosts whose policies or operator policies changed
 * @param access the users that changed, or whose permissions or topic permissions changed
 * @param hasParameters whether vhost or global parameters, limits, pauses or the internal state changed
 */
public record DefinitionsDelta(
        boolean isReload,
        List<VhostName> vhostsCreated,
        List<VhostName> vhostsDeleted,
        List<ExchangeDefinition> exchangesDeclared,
        List<ExchangeDefinition> exchangesDeleted,
        List<QueueDefinition> queuesDeclared,
        List<QueueDefinition> queuesDeleted,
        List<QueueName> queuesUpdated,
        List<BindingDefinition> bindingsAdded,
        List<BindingDefinition> bindingsRemoved,
        Set<VhostName> policies,
        Set<UserName> access,
        boolean hasParameters) {
    /** Nothing has changed. */
    public static final DefinitionsDelta NONE = of(false);

    /** Anything may have changed. */
    public static final DefinitionsDelta RELOAD = of(true);

    private static DefinitionsDelta of(boolean isReload) {
        return new DefinitionsDelta(
                isReload, List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), List.of(),
                List.of(), Set.of(), Set.of(), false);
    }

    /** Combines the effects of several changes. */
    public static DefinitionsDelta merge(List<DefinitionsDelta> deltas) {
        if (deltas.size() == 1) {
            return deltas.get(0);
        }
        if (deltas.isEmpty()) {
            return NONE;
        }
        return new DefinitionsDelta(
                deltas.stream().anyMatch(DefinitionsDelta::isReload),
                concat(deltas, DefinitionsDelta::vhostsCreated),
                concat(deltas, DefinitionsDelta::vhostsDeleted),
                concat(deltas, DefinitionsDelta::exchangesDeclared),
                concat(deltas, DefinitionsDelta::exchangesDeleted),
                concat(deltas, DefinitionsDelta::queuesDeclared),
                concat(deltas, DefinitionsDelta::queuesDeleted),
                concat(deltas, DefinitionsDelta::queuesUpdated),
                concat(deltas, DefinitionsDelta::bindingsAdded),
                concat(deltas, DefinitionsDelta::bindingsRemoved),
                Set.copyOf(concat(deltas, DefinitionsDelta::policies)),
                Set.copyOf(concat(deltas, DefinitionsDelta::access)),
                deltas.stream().anyMatch(DefinitionsDelta::hasParameters));
    }

    private static <T> List<T> concat(
            List<DefinitionsDelta> deltas, Function<DefinitionsDelta, ? extends Collection<T>> getter) {
        return deltas.stream().flatMap(delta -> getter.apply(delta).stream()).toList();
    }
}
