package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Bytes that a client is likely to send again, such as the properties of its messages. Equal bytes give the same array, so
 * they need not be decoded or stored twice. Bound: twice {@link #BYTES_MAX}.
 */
final class ByteArrayInterner {
    private static final int BYTES_MAX = 1024;
    private static final byte[] NONE = {};

    private byte[] last = NONE;
    private byte[] compared = NONE;

    /** Whether this part of the buffer has the bytes that were kept last. */
    boolean areAt(ByteBuf in, int start, int length) {
        if (length != last.length) {
            return false;
        }
        if (compared.length < length) {
            compared = new byte[length];
        }
        in.getBytes(start, compared, 0, length);
        return Arrays.equals(last, 0, length, compared, 0, length);
    }

    /** The bytes of this part of the buffer, which the caller must not change. */
    byte[] read(ByteBuf in, int start, int length) {
        if (areAt(in, start, length)) {
            return last;
        }
        byte[] bytes = new byte[length];
        in.getBytes(start, bytes);
        last = length <= BYTES_MAX ? bytes : NONE;
        return bytes;
    }
}
