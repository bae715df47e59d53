package io.leveret.admin.sso;

import org.jspecify.annotations.Nullable;

/** The tokens issued by the identity provider. */
public record Tokens(
        String accessToken,
        @Nullable String refreshToken,
        @Nullable String idToken) {
    @Override
    public String toString() {
        return "Tokens";
    }
}
