package io.leveret.admin.sso;

/**
 * What the admin must remember of an authorization request until the browser returns.
 *
 * @param verifier the secret of PKCE
 * @param hasResource whether the request had the parameter {@code resource}
 * @param asksAgain whether it had {@code prompt=login}
 */
public record PendingLogin(
        String state, String nonce, String verifier, String redirectUri, boolean hasResource, boolean asksAgain) {
    @Override
    public String toString() {
        return "PendingLogin";
    }
}
