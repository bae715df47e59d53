package io.leveret.node.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/** Encodes MQTT's data types into a growing array. Not thread-safe. */
final class PacketBuilder {
    private byte[] bytes = new byte[32];
    private int size;

    PacketBuilder putByte(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
        return this;
    }

    PacketBuilder putShort(int value) {
        return putByte(value >> 8).putByte(value);
    }

    PacketBuilder putInt(long value) {
        return putShort((int) (value >> 16)).putShort((int) value);
    }

    PacketBuilder putVarInt(int value) {
        ensureCapacity(Integer.BYTES);
        size = writeVarInt(bytes, size, value);
        return this;
    }

    PacketBuilder putString(String value) {
        return putBinary(value.getBytes(UTF_8));
    }

    PacketBuilder putBinary(byte[] value) {
        return putShort(value.length).append(value, value.length);
    }

    PacketBuilder putProperties(PacketBuilder properties) {
        return putVarInt(properties.size).append(properties.bytes, properties.size);
    }

    private PacketBuilder append(byte[] source, int length) {
        ensureCapacity(length);
        System.arraycopy(source, 0, bytes, size, length);
        size += length;
        return this;
    }

    private void ensureCapacity(int additional) {
        if (size + additional > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * (size + additional));
        }
    }

    /** Returns the content after a fixed header, whose length includes a payload that is sent separately. */
    byte[] build(int firstByte, int payloadBytes) {
        byte[] packet = allocate(firstByte, size, payloadBytes);
        System.arraycopy(bytes, 0, packet, packet.length - size, size);
        return packet;
    }

    /** Returns an array with a fixed header, followed by space for the content. */
    static byte[] allocate(int firstByte, int contentBytes, int payloadBytes) {
        int length = contentBytes + payloadBytes;
        int lengthBits = Integer.SIZE - Integer.numberOfLeadingZeros(length | 1);
        byte[] packet = new byte[1 + (lengthBits + 6) / 7 + contentBytes];
        packet[0] = (byte) firstByte;
        writeVarInt(packet, 1, length);
        return packet;
    }

    private static int writeVarInt(byte[] target, int offset, int value) {
        int index = offset;
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            target[index++] = (byte) (rest | 0x80);
        }
        target[index] = (byte) rest;
        return index + 1;
    }
}
