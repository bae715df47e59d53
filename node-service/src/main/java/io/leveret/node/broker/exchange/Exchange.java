package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.BindingOrder;
import io.leveret.node.broker.definitions.DelayQueue;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An exchange with its current bindings. Creating one costs no more than routing one message. Immutable. */
public final class Exchange {
    private static final Set<String> TYPES =
            Set.of("direct", "fanout", "topic", "headers", ConsistentHashTable.TYPE, DelayQueue.TYPE);

    private final ExchangeDefinition definition;
    private final @Nullable String alternate;
    private final NavigableSet<BindingDefinition> bindings;
    private final BindingTable table;
    private final RouteDependency dependency;

    /**
     * Creates an exchange from its outgoing bindings, which must be in {@link BindingOrder}. Unmatched messages go to
     * the {@code alternate} exchange, unless it is null.
     */
    public Exchange(
            ExchangeDefinition definition, @Nullable String alternate, NavigableSet<BindingDefinition> bindings) {
        this.definition = definition;
        this.alternate = alternate;
        this.bindings = bindings;
        this.table = definition.type().equals(DelayQueue.TYPE)
                ? new DelayTable(definition, createTable(innerType(definition), definition, bindings))
                : createTable(definition.type(), definition, bindings);
        this.dependency = switch (definition.type()) {
            case "fanout" -> RouteDependency.NOTHING;
            case "headers", DelayQueue.TYPE -> RouteDependency.PROPERTIES;
            default ->
                table instanceof ConsistentHashTable hashTable && !hashTable.hashesRoutingKey()
                        ? RouteDependency.PROPERTIES
                        : RouteDependency.KEYS;
        };
    }

    /** Returns the type by which a delayed-message exchange routes. */
    private static String innerType(ExchangeDefinition exchange) {
        return exchange.arguments().get(DelayTable.TYPE_ARG) instanceof String inner ? inner : "direct";
    }

    private static BindingTable createTable(
            String type, ExchangeDefinition exchange, NavigableSet<BindingDefinition> bindings) {
        KeyIndex index = new KeyIndex(exchange.name(), bindings);
        return switch (type) {
            case "fanout" -> (input, matches) -> bindings.forEach(matches::add);
            case "topic" -> new TopicTable(index);
            case "headers" -> new HeadersTable(bindings);
            case ConsistentHashTable.TYPE -> new ConsistentHashTable(exchange.arguments(), bindings);
            default -> (input, matches) -> input.routingKeys().forEach(key -> index.addExactMatches(key, matches));
        };
    }

    public static boolean isKnownType(String type) {
        return TYPES.contains(type);
    }

    /** Validates an exchange of a known type. Returns the error message, or empty if it is valid. */
    public static Optional<String> validate(ExchangeDefinition exchange) {
        String type = exchange.type();
        if (type.equals(DelayQueue.TYPE)) {
            boolean isInnerTypeValid = exchange.arguments().get(DelayTable.TYPE_ARG) instanceof String inner
                    && isKnownType(inner)
                    && !inner.equals(type);
            if (!isInnerTypeValid) {
                return Optional.of("Invalid argument, '" + DelayTable.TYPE_ARG + "' must be an existing exchange type");
            }
            try {
                DelayQueue.nameFor(exchange.name());
            } catch (IllegalArgumentException e) {
                return Optional.of("the name of an exchange of type " + type + " has at most 243 bytes");
            }
            type = innerType(exchange);
        }
        return type.equals(ConsistentHashTable.TYPE)
                ? ConsistentHashTable.validate(exchange.arguments())
                : Optional.empty();
    }

    /** Validates the key and arguments of a binding. Returns the error message, or empty if they are valid. */
    public static Optional<String> validateBinding(
            ExchangeDefinition source, String routingKey, Map<String, ? extends @Nullable Object> args) {
        return switch (DelayQueue.isNeededBy(source) ? innerType(source) : source.type()) {
            case "headers" -> HeadersTable.validate(args);
            case ConsistentHashTable.TYPE -> ConsistentHashTable.validate(routingKey);
            default -> Optional.empty();
        };
    }

    public ExchangeDefinition definition() {
        return definition;
    }

    public @Nullable String alternate() {
        return alternate;
    }

    public Collection<BindingDefinition> bindings() {
        return bindings;
    }

    /** Returns the type by which bindings are matched, which for a delayed-message exchange is not its own. */
    public String matchingType() {
        return DelayQueue.isNeededBy(definition) ? innerType(definition) : definition.type();
    }

    /** Whether binding keys are compared with routing keys. */
    public boolean matchesByKey() {
        return matchingType().equals("direct") || matchingType().equals("topic");
    }

    RouteDependency dependency() {
        return dependency;
    }

    /** Adds the matches for all routing keys, or else adds any alternate exchange and returns false. */
    boolean match(RoutingInput input, Matches matches) {
        int previousCount = matches.matchCount();
        table.match(input, matches);
        boolean hasMatched = matches.matchCount() != previousCount;
        if (!hasMatched && alternate != null) {
            matches.addExchange(alternate);
        }
        return hasMatched;
    }
}
