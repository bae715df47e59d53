package io.leveret.node.broker.message;

import org.jspecify.annotations.Nullable;

/** Bytes that are none of our records: damaged, or written by another release. */
public final class CodecException extends IllegalArgumentException {
    private final @Nullable String unknown;

    public CodecException(String reason) {
        super(reason);
        unknown = null;
    }

    public CodecException(String reason, Throwable cause) {
        super(reason, cause);
        unknown = cause instanceof CodecException inner ? inner.unknown : null;
    }

    private CodecException(String what, int value) {
        super(what + " " + value);
        unknown = getMessage();
    }

    /** A version, type, tag or flag has a value that only another release can have written. */
    public static CodecException unknown(String what, int value) {
        return new CodecException(what, value);
    }

    /** What this release does not know; null for any other fault. If a checksum has fitted, the former is no damage. */
    public @Nullable String unknown() {
        return unknown;
    }
}
