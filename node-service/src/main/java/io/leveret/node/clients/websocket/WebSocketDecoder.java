package io.leveret.node.clients.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import java.util.List;

/**
 * Decodes a client's WebSocket frames (RFC 6455, section 5.2), and forwards their payload as it arrives. Netty's
 * decoder buffers each whole frame, which would hide an upload from the size limits, the memory pool and the
 * heartbeats. Used on the socket's event loop. Buffers at most one header or one control frame.
 */
final class WebSocketDecoder extends ByteToMessageDecoder implements WebSocketFrameDecoder {

    private static final int PING_OPCODE = 9;
    private static final int PONG_OPCODE = 10;
    private static final int OPCODE_BITS = 0x0f;
    private static final int RESERVED_BITS = 0x70;
    private static final int MASK_BIT = 0x80;

    private final boolean acceptsText;

    /** The remaining payload bytes of the current data frame. */
    private long remainingBytes;

    /** The masking key, rotated so that its highest byte applies to the next payload byte. */
    private int mask;

    private boolean isInMessage;
    private boolean isClosed;

    WebSocketDecoder(boolean acceptsText) {
        this.acceptsText = acceptsText;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (isClosed) {
            in.skipBytes(in.readableBytes());
        } else if (remainingBytes > 0) {
            int bytes = (int) Math.min(remainingBytes, in.readableBytes());
            remainingBytes -= bytes;
            out.add(new BinaryWebSocketFrame(unmask(ctx, in, bytes)));
        } else if (in.readableBytes() >= Short.BYTES) {
            readHeader(ctx, in, out);
        }
    }

    private void readHeader(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        int firstByte = in.getUnsignedByte(in.readerIndex());
        int secondByte = in.getUnsignedByte(in.readerIndex() + 1);
        int opcode = firstByte & OPCODE_BITS;
        int size = secondByte & ~MASK_BIT;
        boolean isLast = (firstByte & Framing.FIN_BIT) != 0;
        boolean isData = opcode <= Framing.BINARY_OPCODE;
        check((secondByte & MASK_BIT) != 0, "A client must mask its frames.");
        check((firstByte & RESERVED_BITS) == 0, "A reserved bit is set, but no extension was agreed.");
        if (isData) {
            check(
                    (opcode == Framing.CONTINUATION_OPCODE) == isInMessage,
                    "The fragments of a message are out of order.");
            check(acceptsText || opcode != Framing.TEXT_OPCODE, "Messages must be binary.");
        } else {
            check(opcode >= Framing.CLOSE_OPCODE && opcode <= PONG_OPCODE, "The opcode is unknown.");
            check(isLast && size < Framing.LENGTH_16, "A control frame is fragmented, or has more than 125 bytes.");
        }
        int sizeBytes = size == Framing.LENGTH_64 ? Long.BYTES : size == Framing.LENGTH_16 ? Short.BYTES : 0;
        if (in.readableBytes() < Short.BYTES + sizeBytes + Integer.BYTES + (isData ? 0 : size)) {
            return;
        }
        in.skipBytes(Short.BYTES);
        long length = sizeBytes == 0 ? size : sizeBytes == Long.BYTES ? in.readLong() : in.readUnsignedShort();
        check(length >= 0, "The length is negative.");
        mask = in.readInt();
        if (isData) {
            remainingBytes = length;
            isInMessage = !isLast;
        } else if (opcode == PING_OPCODE) {
            out.add(new PingWebSocketFrame(unmask(ctx, in, size)));
        } else if (opcode == PONG_OPCODE) {
            in.skipBytes(size);
        } else {
            isClosed = true;
            out.add(new CloseWebSocketFrame(true, 0, unmask(ctx, in, size)));
        }
    }

    private void check(boolean condition, String errorMessage) {
        if (!condition) {
            isClosed = true;
            throw new CorruptedWebSocketFrameException(WebSocketCloseStatus.PROTOCOL_ERROR, errorMessage);
        }
    }

    private ByteBuf unmask(ChannelHandlerContext ctx, ByteBuf in, int bytes) {
        ByteBuf unmasked = ctx.alloc().buffer(bytes);
        for (int i = 0; i < bytes / Integer.BYTES; i++) {
            unmasked.writeInt(in.readInt() ^ mask);
        }
        for (int i = 0; i < bytes % Integer.BYTES; i++) {
            mask = Integer.rotateLeft(mask, Byte.SIZE);
            unmasked.writeByte(in.readByte() ^ mask);
        }
        return unmasked;
    }
}
