package io.leveret.node.broker.definitions;

/**
 * The cluster did not agree on a change in time. It may still do so later. This is no bug, so the caller reports it to
 * its client.
 */
public final class DefinitionsUnavailableException extends RuntimeException {
    public DefinitionsUnavailableException(String reason) {
        super(reason);
    }
}
