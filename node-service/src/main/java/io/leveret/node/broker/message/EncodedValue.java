package io.leveret.node.broker.message;

import java.util.Map;
import java.util.Set;

/**
 * A value of a field table in its encoded form: type letter and content. Written into a table again it has the same
 * bytes. A decoded value might not, because several letters are decoded to one Java type. Immutable; part of an array
 * that nobody changes.
 */
public final class EncodedValue {
    /** The type of a table and its length. */
    private static final int TABLE_HEADER_BYTES = 5;

    private final byte[] bytes;
    private final int offset;
    private final int length;

    /**
     * Refers to a value in an array.
     *
     * @param bytes must hold one complete value there
     */
    EncodedValue(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
    }

    /**
     * A table with these fields first. They replace existing fields with the same names.
     *
     * @throws IllegalStateException if the value is not a table
     */
    public EncodedValue withFields(Map<String, ?> fields) {
        if (bytes[offset] != 'F') {
            throw new IllegalStateException("not a table, but of type " + (char) bytes[offset]);
        }
        ByteSink sink = new ByteSink();
        sink.writeByte('F');
        sink.writeLongString(FieldTableCodec.splice(
                bytes, offset + TABLE_HEADER_BYTES, length - TABLE_HEADER_BYTES, Set.of(), fields));
        byte[] encoded = sink.toBytes();
        return new EncodedValue(encoded, 0, encoded.length);
    }

    void writeTo(ByteSink out) {
        out.writeBytes(bytes, offset, length);
    }
}
