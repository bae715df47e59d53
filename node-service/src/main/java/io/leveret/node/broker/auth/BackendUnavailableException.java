package io.leveret.node.broker.auth;

/** A backend could not answer, so nothing is known about the password or the permission. Clients see the message. */
public final class BackendUnavailableException extends RuntimeException {
    private final String reason;

    /** @param reason names the server and what failed, and contains no password or token */
    public BackendUnavailableException(String backend, String reason) {
        super("the authentication backend '" + backend + "' is unavailable: " + reason, null, false, false);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
