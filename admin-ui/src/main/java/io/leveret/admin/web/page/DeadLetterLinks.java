package io.leveret.admin.web.page;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.DeadLetterRoute;
import org.jspecify.annotations.Nullable;

/** Links to the exchange and the queues that receive a queue's dead letters. */
public record DeadLetterLinks(String vhost, String exchange, DeadLetterRoute route) {
    /** Returns null if the route is unknown, or the queue has no dead-letter exchange. */
    static @Nullable DeadLetterLinks of(String vhost, @Nullable DeadLetterRoute route) {
        return route == null || route.exchange() == null ? null : new DeadLetterLinks(vhost, route.exchange(), route);
    }

    public String exchangeName() {
        return exchange.isEmpty() ? Formats.DEFAULT_EXCHANGE : exchange;
    }

    public @Nullable String exchangeLink() {
        return route.exchangeExists() ? Paths.exchange(vhost, exchange) : null;
    }

    public String queueLink(String queue) {
        return Paths.queue(vhost, queue);
    }
}
