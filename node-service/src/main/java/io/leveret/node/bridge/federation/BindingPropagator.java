package io.leveret.node.bridge.federation;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Propagates the bindings of an exchange to its upstream. The upstream may have an upstream of its own, so a binding's
 * {@code x-bound-from} argument lists the exchanges that it has passed through, and its remaining hops.
 *
 * @param cluster the name of this cluster
 * @param suffix the name suffix of the relay exchange, which changes each time the federation link starts
 * @param maxHops the maximum number of hops for a binding that originates in this cluster
 */
record BindingPropagator(String cluster, ExchangeName exchange, String suffix, int maxHops) {
    private static final String BOUND_FROM = "x-bound-from";
    private static final String HOPS = "hops";

    Set<UpstreamBinding> upstreamBindings(Collection<BindingDefinition> bindings) {
        Set<UpstreamBinding> upstreamBindings = new HashSet<>();
        for (BindingDefinition binding : bindings) {
            List<Object> path = new ArrayList<>();
            int hops = maxHops;
            if (binding.arguments().get(BOUND_FROM) instanceof List<?> earlierHops && !earlierHops.isEmpty()) {
                path.addAll(earlierHops);
                hops = Math.min(maxHops, remainingHops(earlierHops.get(0)) - 1);
            }
            if (hops > 0) {
                path.add(0, hopEntry(hops));
                Map<String, Object> arguments = new HashMap<>(binding.arguments());
                arguments.put(BOUND_FROM, path);
                upstreamBindings.add(new UpstreamBinding(binding.bindingKey(), Map.copyOf(arguments)));
            }
        }
        return upstreamBindings;
    }

    private static int remainingHops(Object lastHop) {
        return lastHop instanceof Map<?, ?> entry && entry.get(HOPS) instanceof Number hops ? hops.intValue() : 0;
    }

    private Map<String, Object> hopEntry(int hops) {
        return Map.of(
                "cluster-name",
                cluster,
                "vhost",
                exchange.vhost().value(),
                "exchange",
                exchange.vhost() + ":" + exchange.value() + " " + suffix,
                HOPS,
                hops);
    }
}
