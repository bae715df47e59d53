package io.leveret.ctl.local;

/** Thrown when a {@code bin/leveret} command fails. The message is shown to the user. */
final class LocalCommandException extends RuntimeException {
    LocalCommandException(String message) {
        super(message, null, false, false);
    }
}
