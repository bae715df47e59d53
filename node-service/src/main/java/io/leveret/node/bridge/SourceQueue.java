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

/** The queue that a source consumes. {@code bindingSync} is null unless the source is a federated exchange. */
record SourceQueue(String name, @Nullable UpstreamBindingSync bindingSync) {
    /** @param bindings maps the name suffix of a federation relay exchange to the bindings that it should have */
    static SourceQueue declare(Topology topology, BridgePlan plan, Function<String, Set<UpstreamBinding>> bindings)
            throws BridgeException {
        String lastDeclaredQueue = plan.sourceDeclarations().declare(topology);
        SourceSpec spec = plan.source().spec();
        if (spec instanceof SourceSpec.Queue requested) {
            if (requested.name().isEmpty() && !lastDeclaredQueue.isEmpty()) {
                return new SourceQueue(lastDeclaredQueue, null);
            }
            topology.declareIfMissing(requested);
            return new SourceQueue(requested.name(), null);
        } else if (spec instanceof SourceSpec.ExistingQueue existing) {
            if (!topology.hasQueue(existing.name())) {
                throw new BridgeException("queue '" + existing.name() + "' not found", true);
            }
            return new SourceQueue(existing.name(), null);
        } else if (spec instanceof SourceSpec.Exchange exchange) {
            String exclusiveQueue = topology.declareExclusiveQueue(exchange.queueArguments());
            topology.bindQueue(exclusiveQueue, exchange.name(), new UpstreamBinding(exchange.bindingKey(), Map.of()));
            return new SourceQueue(exclusiveQueue, null);
        }
        SourceSpec.FederatedExchange requested = (SourceSpec.FederatedExchange) spec;
        UpstreamBindingSync bindingSync = new UpstreamBindingSync(topology, requested, bindings);
        bindingSync.open();
        return new SourceQueue(requested.queue(), bindingSync);
    }
}
