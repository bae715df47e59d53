package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Interns bytes that a client is likely to send repeatedly, such as message properties. Repeated bytes yield the same
 * array, so they are not decoded or stored twice. Holds at most two arrays of {@link #MAX_BYTES} each.
 */
final class ByteArrayInterner {
    private static final int MAX_BYTES = 1024;
    private static final byte[] EMPTY = {};

    private byte[] last = EMPTY;
    private byte[] scratch = EMPTY;

    /** Returns whether the given range of the buffer equals the most recently interned bytes. */
    boolean matchesLast(ByteBuf in, int start, int length) {
        if (length != last.length) {
            return false;
        }
        if (scratch.length < length) {
            scratch = new byte[length];
        }
        in.getBytes(start, scratch, 0, length);
        return Arrays.equals(last, 0, length, scratch, 0, length);
    }

    /** Returns the bytes in the given range of the buffer. The caller must not modify the array. */
    byte[] read(ByteBuf in, int start, int length) {
        if (matchesLast(in, start, length)) {
            return last;
        }
        byte[] bytes = new byte[length];
        in.getBytes(start, bytes);
        last = length <= MAX_BYTES ? bytes : EMPTY;
        return bytes;
    }
}
