package io.leveret.node.broker.message;

import org.jspecify.annotations.Nullable;

/** Thrown when bytes are not a valid record, because they are corrupt or were written by another release. */
public final class CodecException extends IllegalArgumentException {
    private final @Nullable String unsupportedValue;

    public CodecException(String reason) {
        super(reason);
        unsupportedValue = null;
    }

    public CodecException(String reason, Throwable cause) {
        super(reason, cause);
        unsupportedValue = cause instanceof CodecException inner ? inner.unsupportedValue : null;
    }

    private CodecException(String fieldName, int value) {
        super(fieldName + " " + value);
        unsupportedValue = getMessage();
    }

    /** Creates an exception for an unsupported version, type, tag or flag, presumably written by another release. */
    public static CodecException unknown(String fieldName, int value) {
        return new CodecException(fieldName, value);
    }

    /**
     * Describes the value that this release does not support, or returns null for any other error. If the checksum was
     * valid, an unsupported value is not corruption.
     */
    public @Nullable String unsupported() {
        return unsupportedValue;
    }
}
