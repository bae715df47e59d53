package io.leveret.node.broker.exchange;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.node.broker.definitions.BindingOrder;
import java.util.NavigableSet;

/**
 * Searches the bindings of an exchange, which must be in {@link BindingOrder}, by key in logarithmic time. It reads the
 * sorted set of the definitions directly, so a new binding requires no table to be rebuilt.
 */
record KeyIndex(ExchangeName source, NavigableSet<BindingDefinition> bindings) {
    /** Adds the destinations of the bindings with exactly this key. */
    void addExactMatches(String key, Matches matches) {
        BindingDefinition next = bindings.ceiling(BindingOrder.lowerBound(source, key));
        while (next != null && next.bindingKey().equals(key)) {
            matches.add(next);
            next = bindings.higher(next);
        }
    }

    boolean hasKeyStartingWith(String prefix) {
        BindingDefinition next = bindings.ceiling(BindingOrder.lowerBound(source, prefix));
        return next != null && next.bindingKey().startsWith(prefix);
    }
}
