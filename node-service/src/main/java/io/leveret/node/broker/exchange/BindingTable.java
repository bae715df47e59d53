package io.leveret.node.broker.exchange;

/** The bindings of one exchange in the form that its type needs. Immutable after it was built. */
interface BindingTable {
    /** Adds the destinations of a message. */
    void match(RoutingKeys keys, Matches matches);
}
