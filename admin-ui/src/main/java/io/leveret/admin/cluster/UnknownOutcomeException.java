package io.leveret.admin.cluster;

/** Thrown when a change was sent but no response arrived. The node may have applied it, or may still do so. */
public final class UnknownOutcomeException extends RuntimeException {
    public UnknownOutcomeException(String message) {
        super(message);
    }
}
