package io.leveret.node.broker.auth;

/** Thrown when a backend cannot verify a password or permission, so the result is unknown. Clients see the message. */
public final class BackendUnavailableException extends RuntimeException {
    private final String reason;

    /** @param reason names the server and the failure; must not contain a password or token */
    public BackendUnavailableException(String backend, String reason) {
        super("the authentication backend '" + backend + "' is unavailable: " + reason, null, false, false);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
