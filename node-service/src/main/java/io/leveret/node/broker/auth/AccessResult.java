package io.leveret.node.broker.auth;

/** The result of an access check at a server that is available. */
public enum AccessResult {
    ALLOWED,
    DENIED,
    /** The server can no longer be queried for this login, as after a password change. It neither grants nor revokes. */
    UNVERIFIABLE;

    public static AccessResult of(boolean isAllowed) {
        return isAllowed ? ALLOWED : DENIED;
    }
}
