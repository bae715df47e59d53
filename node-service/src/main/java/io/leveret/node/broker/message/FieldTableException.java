package io.leveret.node.broker.message;

/** Thrown for an invalid field table, or a value that a table cannot hold. The message is meant for the sender. */
public final class FieldTableException extends RuntimeException {
    public FieldTableException(String reason) {
        super(reason, null, false, false);
    }
}
