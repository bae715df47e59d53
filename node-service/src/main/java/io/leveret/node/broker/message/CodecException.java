package io.leveret.node.broker.message;

import org.jspecify.annotations.Nullable;

/** Bytes that are none of our records: damaged, or written by another release. */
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

    /** A version, type, tag or flag has a value that only another release can have written. */
    public static CodecException unknown(String fieldName, int value) {
        return new CodecException(fieldName, value);
    }

    /** What this release does not know; null for any other fault. If a checksum has fitted, the former is no damage. */
    public @Nullable String unknown() {
        return unsupportedValue;
    }
}
