package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An exchange with its current bindings, prepared for routing. Immutable. */
public final class Exchange {
    private static final Set<String> TYPES =
            Set.of("direct", "fanout", "topic", "headers", HashTable.TYPE, DelayQueue.TYPE);

    private final ExchangeDefinition definition;
    private final @Nullable String alternate;
    private final BindingTable table;
    private final boolean isSelfContained;

    /**
     * Prepares an exchange.
     *
     * @param alternate the exchange that gets messages without a match; null if there is none
     * @param bindings the bindings with this exchange as source
     */
    public Exchange(ExchangeDefinition definition, @Nullable String alternate, Collection<BindingDefinition> bindings) {
        this.definition = definition;
        this.alternate = alternate;
        this.table = definition.type().equals(DelayQueue.TYPE)
                ? new DelayTable(definition, table(innerType(definition), definition, bindings))
                : table(definition.type(), definition, bindings);
        this.isSelfContained = alternate == null
                && bindings.stream().allMatch(binding -> binding.destination().kind() == Kind.QUEUE);
    }

    /** The type that decides about routing. A delayed-message exchange has one in its arguments. */
    private static String innerType(ExchangeDefinition exchange) {
        return exchange.arguments().get(DelayTable.INNER_TYPE) instanceof String inner ? inner : "direct";
    }

    private static BindingTable table(
            String type, ExchangeDefinition definition, Collection<BindingDefinition> bindings) {
        return switch (type) {
            case "fanout" -> new FanoutTable(bindings);
            case "topic" -> new TopicTrie(bindings);
            case "headers" -> new HeadersTable(bindings);
            case HashTable.TYPE -> new HashTable(definition.arguments(), bindings);
            default -> new DirectTable(bindings);
        };
    }

    public static boolean isKnownType(String type) {
        return TYPES.contains(type);
    }

    /** The fault in an exchange of a known type, as a sentence; empty if it is valid. */
    public static Optional<String> fault(ExchangeDefinition exchange) {
        String type = exchange.type();
        if (type.equals(DelayQueue.TYPE)) {
            boolean isInnerKnown = exchange.arguments().get(DelayTable.INNER_TYPE) instanceof String inner
                    && isKnownType(inner)
                    && !inner.equals(type);
            if (!isInnerKnown) {
                return Optional.of(
                        "Invalid argument, '" + DelayTable.INNER_TYPE + "' must be an existing exchange type");
            }
            try {
                DelayQueue.name(exchange.name());
            } catch (IllegalArgumentException e) {
                return Optional.of("the name of an exchange of type " + type + " has at most 243 bytes");
            }
            type = innerType(exchange);
        }
        return type.equals(HashTable.TYPE) ? HashTable.fault(exchange.arguments()) : Optional.empty();
    }

    /** The fault in the key or the arguments of a binding, as a sentence; empty if they are valid. */
    public static Optional<String> bindingFault(
            ExchangeDefinition source, String routingKey, Map<String, ? extends @Nullable Object> arguments) {
        return switch (DelayQueue.isNeededBy(source) ? innerType(source) : source.type()) {
            case "headers" -> HeadersTable.fault(arguments);
            case HashTable.TYPE -> HashTable.fault(routingKey);
            default -> Optional.empty();
        };
    }

    public ExchangeDefinition definition() {
        return definition;
    }

    /** Whether routing looks at the properties of a message, not only at its routing key. */
    public boolean isByHeaders() {
        return table instanceof HeadersTable
                || table instanceof DelayTable
                || (table instanceof HashTable hash && !hash.isByRoutingKey());
    }

    /** Whether routing involves no other exchange. Then a route stays valid as long as this object. */
    public boolean isSelfContained() {
        return isSelfContained;
    }

    @Nullable
    String alternate() {
        return alternate;
    }

    /** Adds the matches of all keys. If there are none, adds the alternate exchange. */
    void match(RoutingKeys keys, Matches matches) {
        int before = matches.found();
        table.match(keys, matches);
        if (matches.found() == before && alternate != null) {
            matches.addExchange(alternate);
        }
    }
}
