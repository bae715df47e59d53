package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;

/**
 * Orders bindings by their identity: source, key, destination and arguments. The key precedes the destination so that
 * routing can search an exchange's bindings by key, without a table of its own. Arguments are compared by their encoded
 * bytes with sorted keys, because they may contain byte arrays, which have no usable equals, and clients send them in
 * any order.
 */
public final class BindingOrder {
    public static final Comparator<BindingDefinition> INSTANCE = BindingOrder::compare;

    /** Sorts before every real destination, because no queue has an empty name. */
    private static final Destination LOWEST_DESTINATION = new Destination(Kind.QUEUE, "");

    private BindingOrder() {}

    /** Returns a search key that sorts immediately before all of the exchange's bindings with this binding key. */
    public static BindingDefinition lowerBound(ExchangeName source, String bindingKey) {
        return new BindingDefinition(source, LOWEST_DESTINATION, bindingKey, Map.of());
    }

    private static int compare(BindingDefinition a, BindingDefinition b) {
        int order = a.source().compareTo(b.source());
        if (order == 0) {
            order = a.bindingKey().compareTo(b.bindingKey());
        }
        if (order == 0) {
            order = a.destination().kind().compareTo(b.destination().kind());
        }
        if (order == 0) {
            order = a.destination().name().compareTo(b.destination().name());
        }
        return order == 0 ? compareArguments(a, b) : order;
    }

    private static int compareArguments(BindingDefinition a, BindingDefinition b) {
        if (a.arguments().isEmpty() && b.arguments().isEmpty()) {
            return 0;
        }
        return Arrays.compareUnsigned(FieldValueCodec.encode(a.arguments()), FieldValueCodec.encode(b.arguments()));
    }

    /** The destination of a binding together with its vhost, used as the key of the index by destination. */
    record Target(VhostName vhost, Kind kind, String name) implements Comparable<Target> {
        private static final Comparator<Target> ORDER =
                Comparator.comparing(Target::vhost).thenComparing(Target::kind).thenComparing(Target::name);

        static Target of(BindingDefinition binding) {
            Destination destination = binding.destination();
            return new Target(binding.vhost(), destination.kind(), destination.name());
        }

        static Target of(ExchangeName exchange) {
            return new Target(exchange.vhost(), Kind.EXCHANGE, exchange.value());
        }

        @Override
        public int compareTo(Target other) {
            return ORDER.compare(this, other);
        }
    }
}
