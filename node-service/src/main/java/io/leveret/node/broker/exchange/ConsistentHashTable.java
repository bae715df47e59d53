package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.node.broker.message.Property;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The bindings of a consistent-hash exchange. Routes each message to one destination, always the same one for a given
 * routing key (or header or property value). A binding key is a weight: weight 2 receives twice as many values as
 * weight 1.
 *
 * <p>Uses weighted rendezvous hashing: each destination scores the value, and the lowest score wins. Adding a
 * destination therefore only moves values to it. All nodes compute the same result.
 */
final class ConsistentHashTable implements BindingTable {
    static final String TYPE = "x-consistent-hash";

    private static final String HEADER_ARG = "hash-header";
    private static final String PROPERTY_ARG = "hash-property";
    private static final Map<String, Property> HASHABLE_PROPERTIES = Map.of(
            "correlation_id", Property.CORRELATION_ID,
            "message_id", Property.MESSAGE_ID,
            "timestamp", Property.TIMESTAMP);
    private static final double DOUBLE_UNIT = 0x1p-53;

    private record WeightedDestination(Destination destination, long seed, double weight) {}

    private final Collection<BindingDefinition> bindings;
    private final List<WeightedDestination> destinations;
    private final @Nullable String header;
    private final @Nullable Property property;

    ConsistentHashTable(Map<String, Object> args, Collection<BindingDefinition> bindings) {
        this.bindings = bindings;
        header = args.get(HEADER_ARG) instanceof String name ? name : null;
        property = args.get(PROPERTY_ARG) instanceof String name ? HASHABLE_PROPERTIES.get(name) : null;
        Map<Destination, Double> weights = new HashMap<>();
        bindings.forEach(binding -> weights.merge(binding.destination(), weightOf(binding.bindingKey()), Double::sum));
        destinations = weights.entrySet().stream()
                .map(entry -> new WeightedDestination(
                        entry.getKey(),
                        hash(entry.getKey().kind() + " " + entry.getKey().name()),
                        entry.getValue()))
                .toList();
    }

    private static double weightOf(String bindingKey) {
        try {
            return Integer.parseInt(bindingKey);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Validates the arguments of a consistent-hash exchange. Returns the error message, or empty if they are valid. */
    static Optional<String> validate(Map<String, ? extends @Nullable Object> args) {
        if (args.containsKey(HEADER_ARG) && args.containsKey(PROPERTY_ARG)) {
            return Optional.of(HEADER_ARG + " and " + PROPERTY_ARG + " are mutually exclusive");
        }
        Object name = args.get(PROPERTY_ARG);
        return name == null || (name instanceof String && HASHABLE_PROPERTIES.containsKey(name))
                ? Optional.empty()
                : Optional.of("Unsupported property: " + name);
    }

    /** Validates a binding key. Returns the error message, or empty if it is valid. */
    static Optional<String> validate(String bindingKey) {
        return weightOf(bindingKey) >= 1
                ? Optional.empty()
                : Optional.of("The binding key must be a number greater than 0, because it is a weight: '" + bindingKey
                        + "'");
    }

    boolean hashesRoutingKey() {
        return header == null && property == null;
    }

    @Override
    public void match(RoutingInput input, Matches matches) {
        long valueHash = hash(valueToHash(input));
        WeightedDestination best = null;
        double bestScore = Double.POSITIVE_INFINITY;
        for (WeightedDestination destination : destinations) {
            double uniform = ((mix(valueHash ^ destination.seed) >>> 11) + 0.5) * DOUBLE_UNIT;
            double score = -Math.log(uniform) / destination.weight;
            if (score < bestScore) {
                bestScore = score;
                best = destination;
            }
        }
        if (best != null) {
            matches.add(best.destination, bindings);
        }
    }

    private @Nullable Object valueToHash(RoutingInput input) {
        if (header != null) {
            return input.headers().get(header);
        } else if (property == null) {
            return input.routingKeys().get(0);
        } else if (property == Property.TIMESTAMP) {
            return input.properties().timestamp();
        }
        return input.properties().has(property) ? input.properties().bytes(property) : null;
    }

    private static long hash(@Nullable Object value) {
        long hash = 0xcbf29ce484222325L;
        for (byte octet : HeaderValues.toBytes(value)) {
            hash = (hash ^ octet) * 0x100000001b3L;
        }
        return mix(hash);
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
