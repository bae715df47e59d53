package io.leveret.node.broker.auth.ldap;

import org.jspecify.annotations.Nullable;

/**
 * How a login name becomes a DN.
 *
 * @param dnPattern gives the DN, or the value that a lookup searches for
 * @param bindPattern gives the name to bind with, unless a lookup precedes the bind
 * @param lookup null for none
 * @param otherBind the account for queries; null for the user's own
 */
public record LoginSettings(
        Template dnPattern,
        Template bindPattern,
        @Nullable Lookup lookup,
        @Nullable Identity otherBind) {

    /** @param account searches before the user's bind; null if the user searches after it */
    public record Lookup(
            String base, String attribute, @Nullable Identity account) {}
}
