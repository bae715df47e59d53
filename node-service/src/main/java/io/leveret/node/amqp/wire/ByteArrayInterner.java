package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Bytes that a client is likely to send again, such as the properties of its messages. Equal bytes give the same array, so
 * they need not be decoded or stored twice. Bound: twice {@link #MAX_BYTES}.
 */
final class ByteArrayInterner {
    private static final int MAX_BYTES = 1024;
    private static final byte[] EMPTY = {};

    private byte[] last = EMPTY;
    private byte[] scratch = EMPTY;

    /** Whether this part of the buffer has the bytes that were kept last. */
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

    /** The bytes of this part of the buffer, which the caller must not change. */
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
