package io.leveret.admin.cluster;

/** What the secret of a login is. */
public enum LoginKind {
    /** A password, for the whole chain of backends. */
    PASSWORD,
    /** An OAuth 2 access token. */
    TOKEN,
    /** The ticket of an earlier external login, which the node checks again. */
    TICKET
}
