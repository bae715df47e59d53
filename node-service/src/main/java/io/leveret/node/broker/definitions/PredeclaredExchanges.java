package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ExchangeDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The built-in exchanges, which cannot be deleted. The event exchange exists only in the default vhost. */
public final class PredeclaredExchanges {
    /** The exchange that receives the events of the whole cluster. It only exists in the default vhost. */
    public static final ExchangeName EVENTS = new ExchangeName(new VhostName("/"), "amq.rabbitmq.event");

    private static final String RESERVED_PREFIX = "amq.";

    private PredeclaredExchanges() {}

    static List<ExchangeDefinition> of(VhostName vhost) {
        List<ExchangeDefinition> exchanges = new ArrayList<>(commonExchanges(vhost));
        if (vhost.equals(EVENTS.vhost())) {
            exchanges.add(exchange(vhost, EVENTS.value(), "topic", true));
        }
        return exchanges;
    }

    private static List<ExchangeDefinition> commonExchanges(VhostName vhost) {
        return List.of(
                exchange(vhost, "", "direct", false),
                exchange(vhost, "amq.direct", "direct", false),
                exchange(vhost, "amq.fanout", "fanout", false),
                exchange(vhost, "amq.headers", "headers", false),
                exchange(vhost, "amq.match", "headers", false),
                exchange(vhost, "amq.rabbitmq.trace", "topic", true),
                exchange(vhost, "amq.topic", "topic", false));
    }

    static boolean isReserved(ExchangeName name) {
        return name.value().startsWith(RESERVED_PREFIX);
    }

    private static ExchangeDefinition exchange(VhostName vhost, String name, String type, boolean isInternal) {
        return new ExchangeDefinition(new ExchangeName(vhost, name), type, true, false, isInternal, Map.of());
    }
}
