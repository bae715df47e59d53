package io.leveret.node.broker.auth.ldap;

/** Thrown when a server is currently unusable, so that the request can fail over to another. */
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
