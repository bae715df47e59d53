package io.leveret.node.broker.exchange;

/** Matches messages with the bindings of one exchange, as its type says. Immutable. */
@FunctionalInterface
interface BindingTable {
    /** Adds the destinations of a message. */
    void match(RoutingInput input, Matches matches);
}
