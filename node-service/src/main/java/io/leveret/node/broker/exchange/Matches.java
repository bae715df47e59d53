package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.QueueKind;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects the distinct queues, and the exchanges still to visit, while one message is routed. */
final class Matches {
    private final Set<String> queues = new LinkedHashSet<>();
    private final ArrayDeque<String> pendingExchanges = new ArrayDeque<>();
    private final Set<String> visitedExchanges = new HashSet<>();
    private final @Nullable Consumer<BindingDefinition> listener;
    private int matchCount;

    /** @param listener receives each matching binding; null unless the route is traced */
    Matches(@Nullable Consumer<BindingDefinition> listener) {
        this.listener = listener;
    }

    void add(BindingDefinition binding) {
        if (add(binding.destination()) && listener != null) {
            listener.accept(binding);
        }
    }

    /** Adds a destination that was chosen from those of the given bindings. */
    void add(Destination destination, Collection<BindingDefinition> bindings) {
        if (add(destination) && listener != null) {
            bindings.stream()
                    .filter(binding -> binding.destination().equals(destination))
                    .forEach(listener);
        }
    }

    /** Adds a destination, or returns false for an internal queue, which release 0.3.0 allowed to be bound. */
    private boolean add(Destination destination) {
        if (destination.kind() == Kind.EXCHANGE) {
            matchCount++;
            addExchange(destination.name());
        } else if (QueueKind.of(destination.name()).isInternal()) {
            return false;
        } else {
            addQueue(destination.name());
        }
        return true;
    }

    void addQueue(String name) {
        matchCount++;
        queues.add(name);
    }

    /** Queues an exchange for routing, unless it was already visited. Bindings may form a cycle. */
    void addExchange(String name) {
        if (visitedExchanges.add(name)) {
            pendingExchanges.add(name);
        }
    }

    /** Returns the number of matches so far, including duplicates. */
    int matchCount() {
        return matchCount;
    }

    ArrayDeque<String> pendingExchanges() {
        return pendingExchanges;
    }

    Set<String> queues() {
        return queues;
    }
}
