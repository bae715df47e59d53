package io.leveret.node.broker.exchange;

import java.util.Collection;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes a message through any number of exchanges. Pure. The default exchange is not an {@link Exchange}: every
 * routing key is the name of a queue there, whether or not there is such a queue.
 */
public final class Routing {
    private Routing() {}

    /**
     * The result of one routing.
     *
     * @param queues names, each once, in the order in which they were found
     * @param isByKeys false when some exchange on the way looked at headers
     */
    public record Result(Set<String> queues, boolean isByKeys) {}

    /**
     * Finds the destinations of a message.
     *
     * @param start the exchange to which the message was published
     * @param exchanges finds other exchanges by name; null if there is none, and then the message is not routed there
     */
    public static Result route(Exchange start, RoutingKeys keys, Function<String, @Nullable Exchange> exchanges) {
        Matches matches = new Matches();
        matches.addExchange(start.definition().name().value());
        boolean isByKeys = true;
        for (String name = matches.exchanges().poll();
                name != null;
                name = matches.exchanges().poll()) {
            if (name.isEmpty()) {
                toDefault(keys.routingKeys(), matches);
                continue;
            }
            Exchange exchange = name.equals(start.definition().name().value()) ? start : exchanges.apply(name);
            if (exchange != null) {
                isByKeys &= !exchange.isByHeaders();
                exchange.match(keys, matches);
            }
        }
        return new Result(matches.queues(), isByKeys);
    }

    private static void toDefault(Collection<String> routingKeys, Matches matches) {
        matches.queues().addAll(routingKeys);
    }
}
