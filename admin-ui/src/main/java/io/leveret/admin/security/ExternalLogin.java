package io.leveret.admin.security;

import org.jspecify.annotations.Nullable;

/**
 * What a browser keeps of a login by LDAP, HTTP or OAuth 2. It gives no rights: {@link ExternalLoginManager#currentUser} asks a node for
 * those at each request.
 *
 * @param identity as in {@link SignedInUser}
 * @param stamp as in {@link SignedInUser}
 * @param untilMillis when the login ends at the latest
 * @param sso null after a login with a password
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
     * @param refreshToken null if the provider gave none, or if it did not fit
     * @param idToken names the session at a logout; null if it did not fit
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
