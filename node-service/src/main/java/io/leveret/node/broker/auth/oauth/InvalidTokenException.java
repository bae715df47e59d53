package io.leveret.node.broker.auth.oauth;

/** Thrown when a token is rejected. The message gives the reason, and never contains the token. */
final class InvalidTokenException extends RuntimeException {
    InvalidTokenException(String reason) {
        super(reason, null, false, false);
    }
}
