package io.leveret.node.broker.definitions;

/**
 * Thrown when the cluster has not committed a change in time, although it may still do so. This is an operational
 * failure, which the caller reports to its client.
 */
public final class DefinitionsUnavailableException extends RuntimeException {
    public DefinitionsUnavailableException(String reason) {
        super(reason);
    }
}
