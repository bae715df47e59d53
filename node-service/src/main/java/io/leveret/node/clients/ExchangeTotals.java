package io.leveret.node.clients;

import io.leveret.model.ExchangeName;
import io.leveret.node.broker.definitions.Definitions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;

/**
 * Sums up, for each exchange, the publishes that no open channel counts. Any thread. Bound: one entry for each exchange
 * that exists.
 */
final class ExchangeTotals {
    private final ConcurrentMap<ExchangeName, PublishCounts> totals = new ConcurrentHashMap<>();
    private volatile Predicate<ExchangeName> exists = name -> true;

    /** From now on the sums of an exchange end with it. */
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
