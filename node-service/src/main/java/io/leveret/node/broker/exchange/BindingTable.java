package io.leveret.node.broker.exchange;

/**
 * Matches messages against the bindings of one exchange, according to its type. It searches the sorted bindings
 * directly, so a change has no index to update. In return, an uncached route takes several tree searches, or a visit of
 * every binding of a fanout, headers or hash exchange. Immutable.
 */
@FunctionalInterface
interface BindingTable {
    /** Adds the destinations of a message to {@code matches}. */
    void match(RoutingInput input, Matches matches);
}
