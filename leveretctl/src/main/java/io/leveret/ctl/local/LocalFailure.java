package io.leveret.ctl.local;

/** A command of {@code bin/leveret} has failed. The message is for its user. */
final class LocalFailure extends RuntimeException {
    LocalFailure(String text) {
        super(text, null, false, false);
    }
}
