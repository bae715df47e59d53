package io.leveret.node.broker.vhost;

/** Thrown if this node's definitions may be too stale for routing. Retry after {@link PublishPath#whenCurrent}. */
public final class StaleDefinitionsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StaleDefinitionsException() {
        super("the definitions of this node may be stale", null, false, false);
    }
}
