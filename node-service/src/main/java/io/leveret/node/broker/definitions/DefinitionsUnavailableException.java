package io.leveret.node.broker.definitions;

/** Thrown when a change was not committed in time, though it still may be. The caller reports it to its client. */
public final class DefinitionsUnavailableException extends RuntimeException {
    public DefinitionsUnavailableException(String reason) {
        super(reason);
    }
}
