package io.leveret.node.clients.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;

/**
 * The transport framing of outgoing frames. Over WebSocket, each frame is one message, whose header (RFC 6455,
 * 5.2) goes directly into the send buffer: a batch needs one write, and a large body no extra copy. Deterministic.
 */
public enum Framing {
    /** No framing: plain TCP or TLS. */
    NONE,
    /** WebSocket text messages. Non-UTF-8 bodies are still sent as binary, because a browser would disconnect. */
    TEXT,
    BINARY;

    static final int MAX_HEADER_BYTES = 10;

    static final int CONTINUATION_OPCODE = 0;
    static final int TEXT_OPCODE = 1;
    static final int BINARY_OPCODE = 2;
    static final int CLOSE_OPCODE = 8;
    static final int FIN_BIT = 0x80;
    static final int LENGTH_16 = 126;
    static final int LENGTH_64 = 127;

    private static final int NORMAL_CLOSURE = 1000;

    /** Returns the opcode for the first fragment of a frame with the given body. */
    int opcode(byte[] body) {
        return this == TEXT && ByteBufUtil.isText(Unpooled.wrappedBuffer(body), StandardCharsets.UTF_8)
                ? TEXT_OPCODE
                : BINARY_OPCODE;
    }

    /** Writes the header of a fragment with the given payload size. */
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

    void writeClose(ByteBuf out) {
        if (this != NONE) {
            writeHeader(out, CLOSE_OPCODE, Short.BYTES, true);
            out.writeShort(NORMAL_CLOSURE);
        }
    }
}
