package io.leveret.admin.sso;

import org.jspecify.annotations.Nullable;

/** What the identity provider has issued. */
public record Tokens(
        String accessToken,
        @Nullable String refreshToken,
        @Nullable String idToken) {
    @Override
    public String toString() {
        return "Tokens";
    }
}
