package io.leveret.node.broker.auth.ldap;

/** A server that works has answered a bind or a search with an error. */
final class RejectedException extends Exception {
    private final boolean isInvalidCredentials;

    RejectedException(String reason) {
        this(reason, false);
    }

    RejectedException(String reason, boolean isInvalidCredentials) {
        super(reason, null, false, false);
        this.isInvalidCredentials = isInvalidCredentials;
    }

    boolean isInvalidCredentials() {
        return isInvalidCredentials;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
