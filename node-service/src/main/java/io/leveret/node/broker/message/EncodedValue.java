package io.leveret.node.broker.message;

import io.leveret.model.LosslessUtf8;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An encoded field table value: type tag and content. Unlike a decoded value, it is always written back as the same
 * bytes (several tags decode to one Java type). An immutable view of an array that must not be modified.
 */
public final class EncodedValue {
    /** The size of the type tag and length of a table or long string. */
    private static final int PREFIX_BYTES = 5;

    private final byte[] bytes;
    private final int offset;
    private final int length;

    /** Creates a view of a range that holds exactly one complete value. */
    EncodedValue(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
    }

    /** Returns a copy of this table value with the given fields prepended. They replace fields of the same name. */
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

    /** Decodes a long string with {@link LosslessUtf8}. Returns empty for other types, including binary. */
    Optional<String> asLongString() {
        return bytes[offset] == 'S'
                ? Optional.of(LosslessUtf8.decode(bytes, offset + PREFIX_BYTES, length - PREFIX_BYTES))
                : Optional.empty();
    }

    void writeTo(ByteSink out) {
        out.writeBytes(bytes, offset, length);
    }
}
