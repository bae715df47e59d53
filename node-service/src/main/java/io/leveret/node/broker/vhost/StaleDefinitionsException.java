package io.leveret.node.broker.vhost;

/** Thrown when routing is refused on possibly stale definitions. Retry after {@link PublishPath#whenCurrent}. */
public final class StaleDefinitionsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StaleDefinitionsException() {
        super("the definitions of this node may be stale", null, false, false);
    }
}
