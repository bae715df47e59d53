package io.leveret.node.broker.auth;

/**
 * The login rules of each kind of backend. They are separate from {@link AuthBackend}, because a login from another
 * node, or a stored shovel's creator, may name a backend that is not configured on this node.
 */
enum BackendType {
    /** Password-based backends: internal, HTTP, and any backend that is unknown to this release. */
    PASSWORD(false, false),
    DIRECTORY(false, true),
    TOKEN(true, false);

    /** Whether the login secret is a renewable token that carries the user's name and all permissions. */
    final boolean usesTokens;
    /** Whether the backend ignores differences such as letter case in user names, as LDAP does. */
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
