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
    private final ArrayDeque<String> exchanges = new ArrayDeque<>();
    private final Set<String> seen = new HashSet<>();
    private int found;

    /** Adds the destination of a binding. One to an internal queue, which release 0.3.0 accepted, has no effect. */
    void add(Destination destination) {
        if (destination.kind() == Kind.EXCHANGE) {
            found++;
            addExchange(destination.name());
        } else if (!QueueKind.of(destination.name()).isInternal()) {
            addQueue(destination.name());
        }
    }

    void addQueue(String name) {
        found++;
        queues.add(name);
    }

    /** Adds an exchange, but only once, because bindings may form a cycle. */
    void addExchange(String name) {
        if (seen.add(name)) {
            exchanges.add(name);
        }
    }

    /** The number of matches so far, including repeated ones. */
    int found() {
        return found;
    }

    ArrayDeque<String> exchanges() {
        return exchanges;
    }

    Set<String> queues() {
        return queues;
    }
}
