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
 * The identity of a binding, as an order: source, key, destination, arguments. The key comes before the destination so
 * that routing can search the bindings of an exchange by key, and needs no table of its own. Arguments compare by their
 * bytes with the keys sorted, because byte arrays among them have no usable equals and clients send them in any order.
 */
public final class BindingOrder {
    public static final Comparator<BindingDefinition> INSTANCE = BindingOrder::compare;

    /** No queue has the empty name. */
    private static final Destination LOWEST_DESTINATION = new Destination(Kind.QUEUE, "");

    private BindingOrder() {}

    /** A position in this order: directly before the bindings of an exchange with this key. */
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

    /** The destination of a binding and its vhost: the key of the index by destination. */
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
