package io.leveret.node.clients;

import io.leveret.model.ExchangeName;
import io.leveret.node.broker.definitions.Definitions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;

/** Per-exchange totals of publishes that no open channel counts. Thread-safe. Bound: one entry per exchange. */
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
        // Checked afterwards, because the exchange may be deleted at any moment.
        if (!exists.test(name)) {
            totals.remove(name);
        }
    }

    Map<ExchangeName, PublishCounts> snapshot() {
        return Map.copyOf(totals);
    }
}
