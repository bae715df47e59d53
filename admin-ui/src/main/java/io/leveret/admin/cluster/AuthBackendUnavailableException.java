package io.leveret.admin.cluster;

/** The node works, but an authentication backend such as LDAP does not. The login is neither accepted nor refused. */
public final class AuthBackendUnavailableException extends BrokerUnavailableException {
    /** The error in a node's response, and in that of the HTTP API. */
    public static final String ERROR = "auth_backend_unavailable";

    AuthBackendUnavailableException(String message) {
        super(message);
    }
}
