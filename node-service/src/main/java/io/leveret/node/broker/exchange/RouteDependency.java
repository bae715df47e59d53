package io.leveret.node.broker.exchange;

/** The parts of a message that its route depends on, for route caching. Each constant includes the earlier ones. */
public enum RouteDependency {
    /** The route is the same for all messages, because it only involves fanout exchanges. */
    NOTHING,
    /** The route depends on the routing keys. */
    KEYS,
    /** The route also depends on headers or other properties. */
    PROPERTIES;

    RouteDependency combine(RouteDependency other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
