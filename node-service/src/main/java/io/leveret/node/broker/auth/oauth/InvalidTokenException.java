package io.leveret.node.broker.auth.oauth;

/** A token is refused. The message says why, and never has the token. */
final class InvalidTokenException extends RuntimeException {
    InvalidTokenException(String reason) {
        super(reason, null, false, false);
    }
}
