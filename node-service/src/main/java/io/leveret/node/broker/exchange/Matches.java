package io.leveret.node.broker.exchange;

import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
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

    void add(Destination destination) {
        found++;
        if (destination.kind() == Kind.QUEUE) {
            queues.add(destination.name());
        } else {
            addExchange(destination.name());
        }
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
