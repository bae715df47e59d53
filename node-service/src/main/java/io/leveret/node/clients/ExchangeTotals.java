package io.leveret.node.clients;

import io.leveret.model.ExchangeName;
import io.leveret.node.broker.definitions.Definitions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;

/** Publish counts of closed channels and of publishers without a channel, with one entry per exchange. Thread-safe. */
final class ExchangeTotals {
    private final ConcurrentMap<ExchangeName, PublishCounts> totals = new ConcurrentHashMap<>();
    private volatile Predicate<ExchangeName> exists = name -> true;

    /** Starts removing the totals of an exchange when it is deleted. */
    void listenForDeletions(Definitions definitions) {
        exists = name -> definitions.image().exchange(name) != null;
        definitions.addListener((delta, image) -> {
            if (delta.isReload()) {
                totals.keySet().removeIf(exists.negate());
            }
            delta.exchangesDeleted().forEach(exchange -> totals.remove(exchange.name()));
        });
    }

    void add(ExchangeName name, PublishCounts counts) {
        totals.merge(name, counts, PublishCounts::plus);
        // Check after the update, so that a concurrent deletion of the exchange cannot leave an entry behind.
        if (!exists.test(name)) {
            totals.remove(name);
        }
    }

    Map<ExchangeName, PublishCounts> snapshot() {
        return Map.copyOf(totals);
    }
}
