package io.leveret.node.bridge;

import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queue that a source consumes.
 *
 * @param copy null unless the source is a {@link SourcePlace.Copy}
 */
record SourceQueue(String name, @Nullable CopyBindings copy) {
    /** @param bindings the right bindings of a copy now, for the suffix of a relay */
    static SourceQueue declare(Topology topology, BridgePlan plan, Function<String, Set<UpstreamBinding>> bindings)
            throws BridgeException {
        String last = plan.atSource().declare(topology);
        SourcePlace place = plan.from().place();
        if (place instanceof SourcePlace.Queue wanted) {
            if (wanted.name().isEmpty() && !last.isEmpty()) {
                return new SourceQueue(last, null);
            }
            topology.declareIfMissing(wanted);
            return new SourceQueue(wanted.name(), null);
        } else if (place instanceof SourcePlace.Existing existing) {
            if (!topology.hasQueue(existing.name())) {
                throw new BridgeException("queue '" + existing.name() + "' not found", true);
            }
            return new SourceQueue(existing.name(), null);
        } else if (place instanceof SourcePlace.Exchange exchange) {
            String own = topology.declareOwnQueue(exchange.queueArguments());
            topology.bindQueue(own, exchange.name(), new UpstreamBinding(exchange.bindingKey(), Map.of()));
            return new SourceQueue(own, null);
        }
        SourcePlace.Copy wanted = (SourcePlace.Copy) place;
        CopyBindings copy = new CopyBindings(topology, wanted, bindings);
        copy.open();
        return new SourceQueue(wanted.queue(), copy);
    }
}
