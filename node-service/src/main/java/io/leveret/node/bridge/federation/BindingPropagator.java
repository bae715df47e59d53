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
 * Repeats the bindings of an exchange at its upstream. The upstream may have an upstream of its own, so the argument
 * {@code x-bound-from} of a binding lists through which exchanges it came, and how far it may still go.
 *
 * @param cluster the name of this cluster
 * @param suffix tells the bindings of two runs apart
 * @param hopsMax how far a binding of this cluster may go
 */
record BindingPropagator(String cluster, ExchangeName exchange, String suffix, int hopsMax) {
    private static final String HEADER = "x-bound-from";
    private static final String HOPS = "hops";

    Set<UpstreamBinding> upstream(Collection<BindingDefinition> bindings) {
        Set<UpstreamBinding> upstream = new HashSet<>();
        for (BindingDefinition each : bindings) {
            List<Object> way = new ArrayList<>();
            int hops = hopsMax;
            if (each.arguments().get(HEADER) instanceof List<?> before && !before.isEmpty()) {
                way.addAll(before);
                hops = Math.min(hopsMax, left(before.get(0)) - 1);
            }
            if (hops > 0) {
                way.add(0, entry(hops));
                Map<String, Object> arguments = new HashMap<>(each.arguments());
                arguments.put(HEADER, way);
                upstream.add(new UpstreamBinding(each.bindingKey(), Map.copyOf(arguments)));
            }
        }
        return upstream;
    }

    private static int left(Object last) {
        return last instanceof Map<?, ?> entry && entry.get(HOPS) instanceof Number hops ? hops.intValue() : 0;
    }

    private Map<String, Object> entry(int hops) {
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
