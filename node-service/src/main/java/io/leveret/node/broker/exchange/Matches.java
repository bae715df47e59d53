package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.QueueKind;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** The matches of one message so far: its queues, and the exchanges that must still be searched. Each occurs once. */
final class Matches {
    private final Set<String> queues = new LinkedHashSet<>();
    private final ArrayDeque<String> pendingExchanges = new ArrayDeque<>();
    private final Set<String> visitedExchanges = new HashSet<>();
    private int matchCount;

    /** Adds the destination of a binding. One to an internal queue, which release 0.3.0 accepted, has no effect. */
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

    /** Adds an exchange, but only once, because bindings may form a cycle. */
    void addExchange(String name) {
        if (visitedExchanges.add(name)) {
            pendingExchanges.add(name);
        }
    }

    /** The number of matches so far, including repeated ones. */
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
