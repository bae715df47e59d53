package io.leveret.node.broker.exchange;

/** Matches messages against the bindings of one exchange, according to its type. Immutable. */
@FunctionalInterface
interface BindingTable {
    /** Adds the destinations of a message to {@code matches}. */
    void match(RoutingInput input, Matches matches);
}
