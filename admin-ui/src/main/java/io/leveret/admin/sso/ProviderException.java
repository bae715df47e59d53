package io.leveret.admin.sso;

/**
 * Thrown when the identity provider is unreachable, refuses a request or sends an invalid response. The message is
 * user-facing, and contains no secrets.
 */
public final class ProviderException extends RuntimeException {
    ProviderException(String message) {
        super(message);
    }
}
