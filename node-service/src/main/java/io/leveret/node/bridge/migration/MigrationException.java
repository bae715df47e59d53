package io.leveret.node.bridge.migration;

/** Thrown when a migration cannot use the other cluster. The message is for operators, and has no passwords. */
public final class MigrationException extends Exception {
    public MigrationException(String reason) {
        super(reason);
    }
}
