package io.leveret.node.bridge.migration;

/** The other cluster cannot be used. The message is a sentence for the operator, without passwords. */
public final class MigrationException extends Exception {
    /** @param reason a sentence */
    public MigrationException(String reason) {
        super(reason);
    }
}
