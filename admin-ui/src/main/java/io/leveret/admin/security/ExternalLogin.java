package io.leveret.admin.security;

import org.jspecify.annotations.Nullable;

/**
 * The browser-side state of an LDAP, HTTP or OAuth 2 login. It carries no permissions:
 * {@link ExternalLoginManager#currentUser} fetches those from a node on every request.
 *
 * @param identity as in {@link SignedInUser}
 * @param stamp as in {@link SignedInUser}
 * @param untilMillis the latest time at which the login expires
 * @param sso null for a password login
 */
public record ExternalLogin(
        String identity,
        String ticket,
        String stamp,
        long untilMillis,
        @Nullable Sso sso) {

    /**
     * The session at the identity provider.
     *
     * @param refreshToken null if the provider issued none, or if it did not fit in the cookies
     * @param idToken identifies the session at logout; null if it did not fit in the cookies
     */
    public record Sso(
            @Nullable String refreshToken, @Nullable String idToken, long renewAtMillis) {
        @Override
        public String toString() {
            return "Sso";
        }
    }

    ExternalLogin withSso(Sso newSso) {
        return new ExternalLogin(identity, ticket, stamp, untilMillis, newSso);
    }

    @Override
    public String toString() {
        return "ExternalLogin";
    }
}
