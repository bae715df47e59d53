package io.leveret.node.broker.auth.ldap;

/** Thrown when a healthy server responds to a bind or search with an error. */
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
