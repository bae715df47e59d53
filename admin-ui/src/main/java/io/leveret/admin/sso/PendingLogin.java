package io.leveret.admin.sso;

/**
 * The state of an authorization request, including the PKCE verifier, which the callback needs. The flags record
 * whether the request included the {@code resource} parameter and {@code prompt=login}.
 */
public record PendingLogin(
        String state, String nonce, String verifier, String redirectUri, boolean hasResource, boolean asksAgain) {
    @Override
    public String toString() {
        return "PendingLogin";
    }
}
