package io.leveret.node.broker.auth.ldap;

import org.jspecify.annotations.Nullable;

/**
 * The settings for mapping a login name to a DN.
 *
 * @param dnPattern expands to the DN, or to the value that the lookup searches for
 * @param bindPattern expands to the name to bind with, unless a lookup precedes the bind
 * @param lookup null if there is no DN lookup
 * @param otherBind the account for queries; null to bind as the user
 */
public record LoginSettings(
        Template dnPattern,
        Template bindPattern,
        @Nullable Lookup lookup,
        @Nullable Identity otherBind) {

    /** @param account the account that searches before the user's bind; null to search as the user afterwards */
    public record Lookup(
            String base, String attribute, @Nullable Identity account) {}
}
