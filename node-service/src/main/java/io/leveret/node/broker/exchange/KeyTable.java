package io.leveret.node.broker.exchange;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Bindings that are compared with each routing key of a message by itself. */
interface KeyTable extends BindingTable {
    /** Adds the destinations of a message with this routing key and these headers. */
    void match(String routingKey, Map<String, ? extends @Nullable Object> headers, Matches matches);

    @Override
    default void match(RoutingKeys keys, Matches matches) {
        for (String routingKey : keys.routingKeys()) {
            match(routingKey, keys.headers(), matches);
        }
    }
}
