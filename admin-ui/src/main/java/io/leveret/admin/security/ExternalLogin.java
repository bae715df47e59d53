package io.leveret.admin.security;

import org.jspecify.annotations.Nullable;

/**
 * The browser-side state of an LDAP, HTTP or OAuth 2 login. It carries no permissions:
 * {@link ExternalLoginManager#currentUser} fetches those from a node on every request. The identity and stamp are as in
 * {@link SignedInUser}, and {@code sso} is null for a password login.
 */
public record ExternalLogin(
        String identity,
        String ticket,
        String stamp,
        long untilMillis,
        @Nullable Sso sso) {

    /**
     * The session at the identity provider, which the ID token identifies at logout. A token is null if it was not
     * issued, or did not fit in the cookies.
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
