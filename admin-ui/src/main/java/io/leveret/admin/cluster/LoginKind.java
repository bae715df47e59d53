package io.leveret.admin.cluster;

/** The type of credential used to log in. */
public enum LoginKind {
    /** A password, which is checked against the whole backend chain. */
    PASSWORD,
    /** An OAuth 2 access token. */
    TOKEN,
    /** The ticket of an earlier external login, which the node checks again. */
    TICKET
}
