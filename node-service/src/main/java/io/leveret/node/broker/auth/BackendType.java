package io.leveret.node.broker.auth;

/**
 * The login rules of each kind of backend. They are separate from {@link AuthBackend}, because a ticket or a stored
 * grant may name a backend that is not configured on this node.
 */
enum BackendType {
    /** The internal and the HTTP backend, and any that this release does not know. */
    PASSWORD(false, false),
    DIRECTORY(false, true),
    TOKEN(true, false);

    /** Whether the login secret is a renewable token that carries the user's name and all permissions. */
    final boolean usesTokens;
    /** Whether the backend accepts other spellings of a user name. */
    final boolean normalizesNames;

    BackendType(boolean usesTokens, boolean normalizesNames) {
        this.usesTokens = usesTokens;
        this.normalizesNames = normalizesNames;
    }

    static BackendType of(String backend) {
        return switch (backend) {
            case AuthBackend.LDAP -> DIRECTORY;
            case AuthBackend.OAUTH2 -> TOKEN;
            default -> PASSWORD;
        };
    }
}
