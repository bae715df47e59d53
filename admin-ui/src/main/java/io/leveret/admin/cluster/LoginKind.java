package io.leveret.admin.cluster;

/** The type of credential used to log in. */
public enum LoginKind {
    /** A password, which is checked against the configured authentication backends in order. */
    PASSWORD,
    /** An OAuth 2 access token. */
    TOKEN,
    /** A session ticket, issued at an earlier login through an external backend. The node revalidates it. */
    TICKET
}
