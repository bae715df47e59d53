package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records the decisions of {@link MessageRouter} for one message. Not thread-safe. Holds at most one reference per
 * exchange and binding of the vhost.
 */
public final class RouteTrace {
    private final Deque<Visit> visits = new ArrayDeque<>();
    private long cost;

    /** What one exchange did with the message. */
    public static final class Visit {
        private final String name;
        private final @Nullable Exchange exchange;
        private final Set<BindingDefinition> bindings = new LinkedHashSet<>();
        private boolean isUnmatched;

        private Visit(String name, @Nullable Exchange exchange) {
            this.name = name;
            this.exchange = exchange;
        }

        public String name() {
            return name;
        }

        /** Returns null for the default exchange, and for one that does not exist. */
        public @Nullable Exchange exchange() {
            return exchange;
        }

        /** Returns the bindings that matched. */
        public Set<BindingDefinition> bindings() {
            return bindings;
        }

        /** Whether the exchange neither matched nor delayed the message, so that its alternate exchange applies. */
        public boolean isUnmatched() {
            return isUnmatched;
        }
    }

    /** Returns the exchanges in routing order. Empty for a message that is published to the default exchange. */
    public Collection<Visit> visits() {
        return visits;
    }

    /** Returns roughly how many exchanges and bindings the router has examined. */
    public long cost() {
        return cost;
    }

    void onExchange(String name, @Nullable Exchange exchange) {
        visits.add(new Visit(name, exchange));
        cost += 1
                + (exchange == null || exchange.matchesByKey()
                        ? 0
                        : exchange.bindings().size());
    }

    void onMatch(BindingDefinition binding) {
        visits.getLast().bindings.add(binding);
        cost++;
    }

    void onUnmatched() {
        visits.getLast().isUnmatched = true;
    }
}
