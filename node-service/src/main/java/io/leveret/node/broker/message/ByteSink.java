package io.leveret.node.broker.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growable byte array that writes numbers in big-endian order. */
final class ByteSink {
    private byte[] bytes = new byte[64];
    private int size;

    int size() {
        return size;
    }

    void writeByte(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
    }

    void writeShort(int value) {
        writeByte(value >> 8);
        writeByte(value);
    }

    void writeInt(int value) {
        writeShort(value >> 16);
        writeShort(value);
    }

    void writeLong(long value) {
        writeInt((int) (value >> 32));
        writeInt((int) value);
    }

    void writeBytes(byte[] value) {
        writeBytes(value, 0, value.length);
    }

    void writeBytes(byte[] source, int offset, int length) {
        ensureCapacity(length);
        System.arraycopy(source, offset, bytes, size, length);
        size += length;
    }

    /** Writes a string with a one-byte length. Throws {@link FieldTableException} above 255 bytes of UTF-8. */
    void writeShortString(String value) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > 255) {
            throw new FieldTableException("a short string is longer than 255 bytes");
        }
        writeByte(utf8.length);
        writeBytes(utf8);
    }

    void writeLongString(byte[] value) {
        writeInt(value.length);
        writeBytes(value);
    }

    /** Overwrites four bytes at the given offset, to fill in a length that was reserved earlier. */
    void setInt(int offset, int value) {
        bytes[offset] = (byte) (value >> 24);
        bytes[offset + 1] = (byte) (value >> 16);
        bytes[offset + 2] = (byte) (value >> 8);
        bytes[offset + 3] = (byte) value;
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    private void ensureCapacity(int additionalBytes) {
        if (bytes.length - size < additionalBytes) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(size, additionalBytes)));
        }
    }
}
