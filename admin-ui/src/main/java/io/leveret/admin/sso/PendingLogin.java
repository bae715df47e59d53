package io.leveret.admin.sso;

/**
 * The state of an authorization request, which is needed when the browser returns from the provider.
 *
 * @param verifier the PKCE code verifier
 * @param hasResource whether the request included the {@code resource} parameter
 * @param asksAgain whether the request included {@code prompt=login}
 */
public record PendingLogin(
        String state, String nonce, String verifier, String redirectUri, boolean hasResource, boolean asksAgain) {
    @Override
    public String toString() {
        return "PendingLogin";
    }
}
