package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.QueueKind;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects the distinct queues, and the exchanges still to visit, while one message is routed. */
final class Matches {
    private final Set<String> queues = new LinkedHashSet<>();
    private final ArrayDeque<String> pendingExchanges = new ArrayDeque<>();
    private final Set<String> visitedExchanges = new HashSet<>();
    private int matchCount;

    /** Adds the destination of a binding. Bindings to internal queues, which release 0.3.0 accepted, are ignored. */
    void add(Destination destination) {
        if (destination.kind() == Kind.EXCHANGE) {
            matchCount++;
            addExchange(destination.name());
        } else if (!QueueKind.of(destination.name()).isInternal()) {
            addQueue(destination.name());
        }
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
