package io.leveret.node.broker.auth.ldap;

/** A server cannot be used now, and another may take over. */
final class ServerFailedException extends RuntimeException {
    private final boolean isTimeout;

    ServerFailedException(String reason, boolean isTimeout) {
        super(reason, null, false, false);
        this.isTimeout = isTimeout;
    }

    boolean isTimeout() {
        return isTimeout;
    }
}
