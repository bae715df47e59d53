package io.leveret.admin.security;

import org.jspecify.annotations.Nullable;

/**
 * The state of an LDAP, HTTP or OAuth 2 login, stored in a cookie. It carries no permissions, which
 * {@link ExternalLoginManager#currentUser} fetches from a node on every request. {@code identity} and {@code stamp} are
 * described in {@link SignedInUser}, and {@code sso} is null for a password login.
 */
public record ExternalLogin(
        String identity,
        String ticket,
        String stamp,
        long untilMillis,
        @Nullable Sso sso) {

    /**
     * The tokens of a single sign-on session. The ID token is needed for logout at the identity provider. A token is
     * null if it was not issued, or did not fit in the cookies.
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
