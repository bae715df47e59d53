package io.leveret.admin.cluster;

/** Thrown when the node is up but an authentication backend such as LDAP is not, so a login cannot be checked. */
public final class AuthBackendUnavailableException extends BrokerUnavailableException {
    /** The error code used by both the control API and the HTTP API. */
    public static final String ERROR = "auth_backend_unavailable";

    AuthBackendUnavailableException(String message) {
        super(message);
    }
}
