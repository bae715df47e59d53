package io.leveret.node.broker.exchange;

import io.leveret.model.ShortString;
import io.leveret.model.definition.QueueKind;
import java.util.Collection;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes a message through any number of exchanges. The default exchange is not an {@link Exchange}: it treats every
 * routing key as a queue name, whether or not that queue exists. Deterministic.
 */
public final class MessageRouter {
    private MessageRouter() {}

    /** The result of routing one message. The queue names are distinct, and in the order they were found. */
    public record Result(Set<String> queues, RouteDependency dependency) {}

    /** Routes a message published to {@code start}. {@code exchanges} looks up the others; missing ones are skipped. */
    public static Result route(Exchange start, RoutingInput input, Function<String, @Nullable Exchange> exchanges) {
        return route(start, input, exchanges, null);
    }

    /** Also records each decision in {@code trace}, unless it is null. */
    public static Result route(
            Exchange start,
            RoutingInput input,
            Function<String, @Nullable Exchange> exchanges,
            @Nullable RouteTrace trace) {
        Matches matches = new Matches(trace == null ? null : trace::onMatch);
        matches.addExchange(start.definition().name().value());
        RouteDependency dependency = RouteDependency.NOTHING;
        for (String name = matches.pendingExchanges().poll();
                name != null;
                name = matches.pendingExchanges().poll()) {
            if (name.isEmpty()) {
                if (trace != null) {
                    trace.onExchange(name, null);
                }
                dependency = dependency.combine(RouteDependency.KEYS);
                matchDefaultExchange(input.routingKeys(), matches);
                continue;
            }
            Exchange exchange = name.equals(start.definition().name().value()) ? start : exchanges.apply(name);
            if (trace != null) {
                trace.onExchange(name, exchange);
            }
            if (exchange != null) {
                dependency = dependency.combine(exchange.dependency());
                boolean hasMatched = exchange.match(input, matches);
                if (trace != null && !hasMatched) {
                    trace.onUnmatched();
                }
            }
        }
        return new Result(matches.queues(), dependency);
    }

    private static void matchDefaultExchange(Collection<String> routingKeys, Matches matches) {
        routingKeys.stream().filter(MessageRouter::isAddressable).forEach(matches.queues()::add);
    }

    /** Returns whether the default exchange can route by this key. Internal queues are not bound to it. */
    public static boolean isAddressable(String routingKey) {
        return ShortString.fits(routingKey) && !QueueKind.of(routingKey).isInternal();
    }
}
