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
 * The bindings of a consistent-hash exchange. Each message goes to one destination, and messages with the same value of the
 * routing key (or of a header or property) to the same one. A binding key is a weight: a destination with weight 2 gets twice
 * as many values as one with weight 1.
 *
 * <p>Each destination draws a number for the value, and the best one wins (weighted rendezvous hashing). So a new destination
 * takes values from the others, and no others move. All nodes come to the same result.
 */
final class ConsistentHashTable implements BindingTable {
    static final String TYPE = "x-consistent-hash";

    private static final String HEADER = "hash-header";
    private static final String PROPERTY = "hash-property";
    private static final Map<String, Property> PROPERTIES = Map.of(
            "correlation_id", Property.CORRELATION_ID,
            "message_id", Property.MESSAGE_ID,
            "timestamp", Property.TIMESTAMP);
    private static final double UNIT = 0x1p-53;

    private record WeightedDestination(Destination destination, long seed, double weight) {}

    private final List<WeightedDestination> places;
    private final @Nullable String header;
    private final @Nullable Property property;

    ConsistentHashTable(Map<String, Object> arguments, Collection<BindingDefinition> bindings) {
        header = arguments.get(HEADER) instanceof String name ? name : null;
        property = arguments.get(PROPERTY) instanceof String name ? PROPERTIES.get(name) : null;
        Map<Destination, Double> weights = new HashMap<>();
        bindings.forEach(each -> weights.merge(each.destination(), weight(each.bindingKey()), Double::sum));
        places = weights.entrySet().stream()
                .map(each -> new WeightedDestination(
                        each.getKey(),
                        hash(each.getKey().kind() + " " + each.getKey().name()),
                        each.getValue()))
                .toList();
    }

    private static double weight(String routingKey) {
        try {
            return Integer.parseInt(routingKey);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** What is wrong with the arguments of an exchange of this type, as a sentence; empty if they are valid. */
    static Optional<String> fault(Map<String, ? extends @Nullable Object> arguments) {
        if (arguments.containsKey(HEADER) && arguments.containsKey(PROPERTY)) {
            return Optional.of(HEADER + " and " + PROPERTY + " are mutually exclusive");
        }
        Object name = arguments.get(PROPERTY);
        return name == null || (name instanceof String && PROPERTIES.containsKey(name))
                ? Optional.empty()
                : Optional.of("Unsupported property: " + name);
    }

    /** What is wrong with the key of a binding, as a sentence; empty if it is valid. */
    static Optional<String> fault(String routingKey) {
        return weight(routingKey) >= 1
                ? Optional.empty()
                : Optional.of("The binding key must be a number greater than 0, because it is a weight: '" + routingKey
                        + "'");
    }

    boolean isByRoutingKey() {
        return header == null && property == null;
    }

    @Override
    public void match(RoutingInput keys, Matches matches) {
        long value = hash(value(keys));
        WeightedDestination best = null;
        double least = Double.POSITIVE_INFINITY;
        for (WeightedDestination each : places) {
            double drawn = ((mix(value ^ each.seed) >>> 11) + 0.5) * UNIT;
            double score = -Math.log(drawn) / each.weight;
            if (score < least) {
                least = score;
                best = each;
            }
        }
        if (best != null) {
            matches.add(best.destination);
        }
    }

    private @Nullable Object value(RoutingInput keys) {
        if (header != null) {
            return keys.headers().get(header);
        } else if (property == null) {
            return keys.routingKeys().get(0);
        } else if (property == Property.TIMESTAMP) {
            return keys.properties().timestamp();
        }
        return keys.properties().has(property) ? keys.properties().bytes(property) : null;
    }

    private static long hash(@Nullable Object value) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : HeaderValues.bytes(value)) {
            hash = (hash ^ each) * 0x100000001b3L;
        }
        return mix(hash);
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
