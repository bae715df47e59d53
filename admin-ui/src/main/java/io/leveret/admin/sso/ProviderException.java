package io.leveret.admin.sso;

/** Thrown when a request to the identity provider fails. The message is user-facing, and contains no secrets. */
public final class ProviderException extends RuntimeException {
    ProviderException(String message) {
        super(message);
    }
}
