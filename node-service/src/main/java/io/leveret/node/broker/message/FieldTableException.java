package io.leveret.node.broker.message;

/**
 * Thrown when bytes are not a valid field table, or a value cannot be stored in one. The message is meant for the
 * sender.
 */
public final class FieldTableException extends RuntimeException {
    public FieldTableException(String reason) {
        super(reason, null, false, false);
    }
}
