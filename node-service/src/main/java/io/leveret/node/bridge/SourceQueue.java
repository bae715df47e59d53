package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue that a source consumes.
 *
 * @param copy null unless the source is a {@link SourceSpec.FederatedExchange}
 */
record SourceQueue(String name, @Nullable UpstreamBindingSync copy) {
    /** @param bindings the right bindings of a copy now, for the suffix of a relay */
    static SourceQueue declare(Topology topology, BridgePlan plan, Function<String, Set<UpstreamBinding>> bindings)
            throws BridgeException {
        String last = plan.atSource().declare(topology);
        SourceSpec place = plan.from().place();
        if (place instanceof SourceSpec.Queue wanted) {
            if (wanted.name().isEmpty() && !last.isEmpty()) {
                return new SourceQueue(last, null);
            }
            topology.declareIfMissing(wanted);
            return new SourceQueue(wanted.name(), null);
        } else if (place instanceof SourceSpec.ExistingQueue existing) {
            if (!topology.hasQueue(existing.name())) {
                throw new BridgeException("queue '" + existing.name() + "' not found", true);
            }
            return new SourceQueue(existing.name(), null);
        } else if (place instanceof SourceSpec.Exchange exchange) {
            String own = topology.declareOwnQueue(exchange.queueArguments());
            topology.bindQueue(own, exchange.name(), new UpstreamBinding(exchange.bindingKey(), Map.of()));
            return new SourceQueue(own, null);
        }
        SourceSpec.FederatedExchange wanted = (SourceSpec.FederatedExchange) place;
        UpstreamBindingSync copy = new UpstreamBindingSync(topology, wanted, bindings);
        copy.open();
        return new SourceQueue(wanted.queue(), copy);
    }
}
