package io.leveret.node.stomp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * What surrounds the frames that a client is sent. Over a WebSocket, each is one message. Its few header bytes (RFC 6455,
 * section 5.2) go straight into the send buffer, so that a batch needs one write, and a large body no second copy. Pure.
 */
public enum Framing {
    /** Nothing: TCP or TLS. */
    NONE,
    /** Text messages, but binary ones for bodies that are not UTF-8, on which a browser would disconnect. */
    TEXT,
    BINARY;

    /** The header of a fragment has at most this size. */
    static final int MAX_HEADER_BYTES = 10;

    static final int CONTINUATION_OPCODE = 0;
    static final int BINARY_OPCODE = 2;
    static final int CLOSE_OPCODE = 8;
    static final int FIN_BIT = 0x80;
    static final int LENGTH_16 = 126;
    static final int LENGTH_64 = 127;

    private static final int TEXT_OPCODE = 1;
    private static final int NORMAL_CLOSURE = 1000;

    /** For the first fragment of a frame with this body. */
    int opcode(byte[] body) {
        return this == TEXT && ByteBufUtil.isText(Unpooled.wrappedBuffer(body), StandardCharsets.UTF_8)
                ? TEXT_OPCODE
                : BINARY_OPCODE;
    }

    /** Begins a fragment of so many bytes. */
    void writeHeader(ByteBuf out, int opcode, int bytes, boolean isLast) {
        if (this == NONE) {
            return;
        }
        out.writeByte(isLast ? FIN_BIT | opcode : opcode);
        if (bytes < LENGTH_16) {
            out.writeByte(bytes);
        } else if (bytes <= 0xffff) {
            out.writeByte(LENGTH_16).writeShort(bytes);
        } else {
            out.writeByte(LENGTH_64).writeLong(bytes);
        }
    }

    /** The last bytes of a connection. */
    void writeClose(ByteBuf out) {
        if (this != NONE) {
            writeHeader(out, CLOSE_OPCODE, Short.BYTES, true);
            out.writeShort(NORMAL_CLOSURE);
        }
    }
}
