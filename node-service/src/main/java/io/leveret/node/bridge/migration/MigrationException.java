package io.leveret.node.bridge.migration;

/** Thrown when the other cluster is unusable. The message is meant for the operator, and contains no passwords. */
public final class MigrationException extends Exception {
    public MigrationException(String reason) {
        super(reason);
    }
}
