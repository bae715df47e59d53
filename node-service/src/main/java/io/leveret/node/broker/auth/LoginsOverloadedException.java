package io.leveret.node.broker.auth;

/** Thrown when a password was not checked because of too many login attempts. The password may well be correct. */
public final class LoginsOverloadedException extends RuntimeException {
    LoginsOverloadedException(String reason) {
        super(reason, null, false, false);
    }
}
