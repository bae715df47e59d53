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
 * Keeps the bindings of the upstream queue of a {@link SourceSpec.FederatedExchange} in sync with those of the local
 * exchange. AMQP cannot list bindings, so a starting bridge cannot find out which ones exist. Instead it declares a new
 * relay exchange with the desired bindings, binds the queue to it, and deletes the previous run's relay together with
 * its bindings.
 *
 * <pre>
 * exchange ──the bindings──► relay "queue A", "queue B" or "queue C" ──► queue
 * </pre>
 */
final class UpstreamBindingSync {
    /** Name suffixes for the relay exchange. Three are needed, because a failure may leave two old relays behind. */
    private static final List<String> SUFFIXES = List.of("A", "B", "C");

    private static final Map<String, Object> RELAY_ARGUMENTS = Map.of("x-internal-purpose", "federation");
    private static final UpstreamBinding CATCH_ALL = new UpstreamBinding("", Map.of());

    private final Topology topology;
    private final SourceSpec.FederatedExchange spec;
    private final Function<String, Set<UpstreamBinding>> bindings;
    private final Set<UpstreamBinding> currentBindings = new HashSet<>();
    private String suffix = "";

    /** @param bindings maps the name suffix of a relay exchange to the bindings that it should have */
    UpstreamBindingSync(
            Topology topology, SourceSpec.FederatedExchange spec, Function<String, Set<UpstreamBinding>> bindings) {
        this.topology = topology;
        this.spec = spec;
        this.bindings = bindings;
    }

    private String relayName(String relaySuffix) {
        return spec.queue() + " " + relaySuffix;
    }

    /**
     * Declares and binds the upstream queue. The old and the new relay exchange briefly coexist, but this causes no
     * duplicates, because a broker routes a message to each queue only once.
     */
    void open() throws BridgeException {
        topology.declareIfMissing(new SourceSpec.Queue(spec.queue(), true, false, spec.queueArguments()));
        suffix = allocateSuffix();
        topology.declareRelay(relayName(suffix), RELAY_ARGUMENTS);
        refresh();
        topology.bindQueue(spec.queue(), relayName(suffix), CATCH_ALL);
        for (String candidate : SUFFIXES) {
            if (!candidate.equals(suffix)) {
                topology.deleteExchange(relayName(candidate));
            }
        }
    }

    private String allocateSuffix() throws BridgeException {
        for (String candidate : SUFFIXES) {
            if (!topology.hasExchange(relayName(candidate))) {
                return candidate;
            }
        }
        String oldest = SUFFIXES.get(0);
        topology.deleteExchange(relayName(oldest));
        return oldest;
    }

    /** Adds and removes upstream bindings to match the local exchange. */
    void refresh() throws BridgeException {
        Set<UpstreamBinding> desired = bindings.apply(suffix);
        for (UpstreamBinding binding : desired) {
            if (currentBindings.add(binding)) {
                topology.bindExchange(relayName(suffix), spec.exchange(), binding);
            }
        }
        for (UpstreamBinding binding : Set.copyOf(currentBindings)) {
            if (!desired.contains(binding)) {
                topology.unbindExchange(relayName(suffix), spec.exchange(), binding);
                currentBindings.remove(binding);
            }
        }
    }

    void delete() throws BridgeException {
        for (String relaySuffix : SUFFIXES) {
            topology.deleteExchange(relayName(relaySuffix));
        }
        topology.deleteQueue(spec.queue());
    }
}
