package io.leveret.admin.sso;

/** The identity provider is unreachable, has refused, or has sent something unusable. The message is a sentence without secrets. */
public final class ProviderException extends RuntimeException {
    ProviderException(String message) {
        super(message);
    }
}
