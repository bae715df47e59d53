package io.leveret.admin.cluster;

/** A change was sent, but no answer came. The node may have made the change, or may still make it. */
public final class UnknownOutcomeException extends RuntimeException {
    public UnknownOutcomeException(String message) {
        super(message);
    }
}
