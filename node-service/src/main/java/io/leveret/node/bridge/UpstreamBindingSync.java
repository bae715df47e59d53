package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Keeps the queue of a {@link SourceSpec.FederatedExchange} bound as the exchange of this cluster is. AMQP cannot list bindings, so a bridge
 * that starts does not know which ones there are. It makes a new relay exchange with the right bindings, binds the queue to
 * it, and deletes the relay of the last run with all its bindings.
 *
 * <pre>
 * exchange ──the bindings──► relay "queue A", "queue B" or "queue C" ──► queue
 * </pre>
 */
final class UpstreamBindingSync {
    /** After a failure there may be two relays. */
    private static final List<String> SUFFIXES = List.of("A", "B", "C");

    private static final Map<String, Object> PURPOSE = Map.of("x-internal-purpose", "federation");
    private static final UpstreamBinding ALL = new UpstreamBinding("", Map.of());

    private final Topology topology;
    private final SourceSpec.FederatedExchange place;
    private final Function<String, Set<UpstreamBinding>> wanted;
    private final Set<UpstreamBinding> bound = new HashSet<>();
    private String suffix = "";

    /** @param wanted the right bindings now, for a relay with this suffix */
    UpstreamBindingSync(
            Topology topology, SourceSpec.FederatedExchange place, Function<String, Set<UpstreamBinding>> wanted) {
        this.topology = topology;
        this.place = place;
        this.wanted = wanted;
    }

    private String relay(String ofSuffix) {
        return place.queue() + " " + ofSuffix;
    }

    /**
     * Declares and binds the queue. For a moment there are two relays. A message that comes through both is in the queue once,
     * because a broker puts it into each queue only once.
     */
    void open() throws BridgeException {
        if (!topology.hasExchange(place.exchange())) {
            throw new BridgeException("exchange '" + place.exchange() + "' not found");
        }
        topology.declareIfMissing(new SourceSpec.Queue(place.queue(), true, false, place.queueArguments()));
        suffix = freeSuffix();
        topology.declareRelay(relay(suffix), PURPOSE);
        refresh();
        topology.bindQueue(place.queue(), relay(suffix), ALL);
        for (String each : SUFFIXES) {
            if (!each.equals(suffix)) {
                topology.deleteExchange(relay(each));
            }
        }
    }

    private String freeSuffix() throws BridgeException {
        for (String each : SUFFIXES) {
            if (!topology.hasExchange(relay(each))) {
                return each;
            }
        }
        String oldest = SUFFIXES.get(0);
        topology.deleteExchange(relay(oldest));
        return oldest;
    }

    /** Adds and removes bindings as the exchange of this cluster has changed. */
    void refresh() throws BridgeException {
        Set<UpstreamBinding> now = wanted.apply(suffix);
        for (UpstreamBinding each : now) {
            if (bound.add(each)) {
                topology.bindExchange(relay(suffix), place.exchange(), each);
            }
        }
        for (UpstreamBinding each : Set.copyOf(bound)) {
            if (!now.contains(each)) {
                topology.unbindExchange(relay(suffix), place.exchange(), each);
                bound.remove(each);
            }
        }
    }

    /** Nothing is left of the copy. */
    void delete() throws BridgeException {
        for (String each : SUFFIXES) {
            topology.deleteExchange(relay(each));
        }
        topology.deleteQueue(place.queue());
    }
}
