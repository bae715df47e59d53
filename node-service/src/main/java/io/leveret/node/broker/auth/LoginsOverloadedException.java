package io.leveret.node.broker.auth;

/** Thrown when a password was not checked because there are too many attempts. It may or may not be correct. */
public final class LoginsOverloadedException extends RuntimeException {
    LoginsOverloadedException(String reason) {
        super(reason, null, false, false);
    }
}
