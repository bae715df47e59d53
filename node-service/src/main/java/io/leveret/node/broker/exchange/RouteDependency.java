package io.leveret.node.broker.exchange;

/** What a route depends on, and so for which other messages it holds. Each constant includes those before it. */
public enum RouteDependency {
    /** Nothing of the message: only fanout exchanges were on the way. */
    NOTHING,
    /** The routing keys. */
    KEYS,
    /** Headers or other properties. */
    PROPERTIES;

    RouteDependency combine(RouteDependency other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
