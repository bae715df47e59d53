package io.leveret.node.broker.message;

import java.util.Map;
import java.util.Set;

/**
 * A field table value in its encoded form: type tag and content. Writing it to a table reproduces the same bytes. A
 * decoded value might not, because several tags are decoded to the same Java type. An immutable view of an array that
 * must not be modified.
 */
public final class EncodedValue {
    /** The size of a table's type tag and length. */
    private static final int PREFIX_BYTES = 5;

    private final byte[] bytes;
    private final int offset;
    private final int length;

    /**
     * Creates a view of a value in an array.
     *
     * @param bytes must contain one complete value in the given range
     */
    EncodedValue(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
    }

    /**
     * Returns a copy of this table with the given fields prepended, replacing any of the same name.
     *
     * @throws IllegalStateException if the value is not a table
     */
    public EncodedValue withFields(Map<String, ?> fields) {
        if (bytes[offset] != 'F') {
            throw new IllegalStateException("not a table, but of type " + (char) bytes[offset]);
        }
        ByteSink sink = new ByteSink();
        sink.writeByte('F');
        sink.writeLongString(
                FieldTableCodec.splice(bytes, offset + PREFIX_BYTES, length - PREFIX_BYTES, Set.of(), fields));
        byte[] encoded = sink.toBytes();
        return new EncodedValue(encoded, 0, encoded.length);
    }

    void writeTo(ByteSink out) {
        out.writeBytes(bytes, offset, length);
    }
}
