package io.leveret.node.broker.definitions;

/** Thrown when a definition change times out. The change may still be committed later. */
public final class DefinitionsUnavailableException extends RuntimeException {
    public DefinitionsUnavailableException(String reason) {
        super(reason);
    }
}
