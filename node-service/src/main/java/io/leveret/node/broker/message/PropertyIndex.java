package io.leveret.node.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the property offsets in a raw header. Reusable, so that the hot path allocates nothing. Other callers should
 * use {@link MessageProperties}.
 */
public final class PropertyIndex {
    private static final int ABSENT = -1;
    private static final byte[] EMPTY_HEADER = {0, 0};

    private final int[] offsets = new int[Property.COUNT];
    private byte[] raw = EMPTY_HEADER;

    public PropertyIndex() {
        Arrays.fill(offsets, ABSENT);
    }

    /**
     * Indexes a {@link Message#header}, replacing the previous one. Throws {@link FieldTableException} if the
     * properties do not fill the array exactly.
     */
    public void index(byte[] header) {
        raw = header;
        Arrays.fill(offsets, ABSENT);
        if (header.length < 2) {
            throw new FieldTableException("property flags are missing");
        }
        int flags = unsignedShort(0);
        int offset = 2;
        // Bit 0 means that another flag word follows, but all basic properties fit in the first.
        for (int flagWord = flags; (flagWord & 1) != 0; offset += 2) {
            requireBytes(offset, 2);
            flagWord = unsignedShort(offset);
            if ((flagWord & ~1) != 0) {
                throw new FieldTableException("unknown property flags");
            }
        }
        if ((flags & 2) != 0) {
            throw new FieldTableException("unknown property flags");
        }
        for (int i = 0; i < Property.COUNT; i++) {
            if ((flags & (0x8000 >> i)) != 0) {
                offsets[i] = offset;
                offset = endOf(i, offset);
            }
        }
        if (offset != header.length) {
            throw new FieldTableException("properties are longer than their flags say");
        }
    }

    public boolean has(Property property) {
        return offsets[property.ordinal()] != ABSENT;
    }

    /** Validates the headers table, if present. Throws {@link FieldTableException} if it is malformed. */
    public void checkHeaders() {
        if (has(Property.HEADERS)) {
            FieldTableCodec.validate(raw, headersStart(), headersLength());
        }
    }

    /** Returns the encoded value of a string property or of the headers. The property must be present. */
    byte[] bytes(Property property) {
        int offset = offsets[property.ordinal()];
        return property == Property.HEADERS
                ? Arrays.copyOfRange(raw, headersStart(), headersStart() + headersLength())
                : Arrays.copyOfRange(raw, offset + 1, offset + 1 + (raw[offset] & 0xff));
    }

    /** Returns a string property, or null if it is absent. */
    public @Nullable String text(Property property) {
        int offset = offsets[property.ordinal()];
        return offset == ABSENT ? null : new String(raw, offset + 1, raw[offset] & 0xff, StandardCharsets.UTF_8);
    }

    /** Returns a single-byte property as a number from 0 to 255, or -1 if it is absent. */
    public int octet(Property property) {
        int offset = offsets[property.ordinal()];
        return offset == ABSENT ? ABSENT : raw[offset] & 0xff;
    }

    /** Whether a string property is present and equals the given UTF-8 bytes. */
    public boolean hasValue(Property property, byte[] utf8) {
        int offset = offsets[property.ordinal()];
        return offset != ABSENT
                && Arrays.equals(raw, offset + 1, offset + 1 + (raw[offset] & 0xff), utf8, 0, utf8.length);
    }

    /** Returns the timestamp in seconds since the Unix epoch, or null if it is absent. */
    @Nullable
    Long timestamp() {
        int offset = offsets[Property.TIMESTAMP.ordinal()];
        if (offset == ABSENT) {
            return null;
        }
        return ((long) int32(offset) << 32) | (int32(offset + 4) & 0xffff_ffffL);
    }

    /** Returns the offset of the content of the headers table, which must be present. */
    int headersStart() {
        return offsets[Property.HEADERS.ordinal()] + 4;
    }

    int headersLength() {
        return int32(offsets[Property.HEADERS.ordinal()]);
    }

    private int endOf(int property, int offset) {
        if (property == Property.HEADERS.ordinal()) {
            requireBytes(offset, 4);
            int length = int32(offset);
            requireBytes(offset + 4, length);
            return offset + 4 + length;
        } else if (property == Property.DELIVERY_MODE.ordinal() || property == Property.PRIORITY.ordinal()) {
            requireBytes(offset, 1);
            return offset + 1;
        } else if (property == Property.TIMESTAMP.ordinal()) {
            requireBytes(offset, 8);
            return offset + 8;
        }
        requireBytes(offset, 1);
        int length = raw[offset] & 0xff;
        requireBytes(offset + 1, length);
        return offset + 1 + length;
    }

    private void requireBytes(int offset, int length) {
        if (length < 0 || raw.length - offset < length) {
            throw new FieldTableException("a property is longer than the content header");
        }
    }

    private int unsignedShort(int offset) {
        return ((raw[offset] & 0xff) << 8) | (raw[offset + 1] & 0xff);
    }

    private int int32(int offset) {
        return (unsignedShort(offset) << 16) | unsignedShort(offset + 2);
    }
}
