package io.leveret.ctl.local;

/** A command of {@code bin/leveret} has failed. The message is for its user. */
final class LocalCommandException extends RuntimeException {
    LocalCommandException(String message) {
        super(message, null, false, false);
    }
}
