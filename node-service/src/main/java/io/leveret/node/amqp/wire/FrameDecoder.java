package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * Decodes frames, and the methods in method frames. An incomplete frame stays in the caller's buffer.
 * The size of a frame is checked before its payload arrives, so a frame never needs more memory than the negotiated
 * frame size. After an error in the framing itself, the bytes that follow cannot be decoded ({@link #isFramingBroken}).
 */
public final class FrameDecoder {
    /** Size of the fixed fields of a content header: class id, weight and body size. */
    private static final int CONTENT_HEADER_BYTES = 12;

    /** The encoded connection.close-ok frame. */
    private static final byte[] CLOSE_OK = {
        FrameType.METHOD, 0, 0, 0, 0, 0, 4, 0, ConnectionMethod.CLASS_ID, 0, 51, (byte) FrameType.END
    };

    private final FrameSink sink;
    private final MethodReader reader = new MethodReader(Unpooled.EMPTY_BUFFER);
    private final ByteArrayInterner publishInterner = new ByteArrayInterner();
    private final ByteArrayInterner propertiesInterner = new ByteArrayInterner();
    private @Nullable Method lastPublish;
    private int maxFrameBytes;
    private boolean isFramingBroken;
    private long frameCount;

    public FrameDecoder(FrameSink sink, int maxFrameBytes) {
        this.sink = sink;
        this.maxFrameBytes = maxFrameBytes;
    }

    public void setMaxFrameBytes(int bytes) {
        maxFrameBytes = bytes;
    }

    /** Returns whether the framing is broken, so that nothing more can be decoded. */
    public boolean isFramingBroken() {
        return isFramingBroken;
    }

    /** Returns whether the buffer ends with connection.close-ok, the only method recognised after a framing error. */
    public static boolean endsWithCloseOk(ByteBuf in) {
        int offset = in.writerIndex() - CLOSE_OK.length;
        if (offset < in.readerIndex()) {
            return false;
        }
        for (int i = 0; i < CLOSE_OK.length; i++) {
            if (in.getByte(offset + i) != CLOSE_OK[i]) {
                return false;
            }
        }
        return true;
    }

    public long frameCount() {
        return frameCount;
    }

    /**
     * Decodes the next frame and passes it to the sink. Returns false if the frame is incomplete.
     *
     * @throws AmqpException if the frame is malformed or the sink rejects it; the frame is consumed unless oversized
     */
    public boolean decodeNext(ByteBuf in) {
        int readable = in.readableBytes();
        if (readable < FrameType.HEADER_BYTES) {
            return false;
        }
        int offset = in.readerIndex();
        int firstWord = in.getInt(offset);
        int type = firstWord >>> 24;
        long size = in.getUnsignedInt(offset + 3);
        // Like RabbitMQ, tolerate clients such as AMQPStorm, which apply frame_max to the payload alone.
        if (size > maxFrameBytes) {
            isFramingBroken = true;
            throw AmqpException.connection(
                    ReplyCode.FRAME_ERROR,
                    "type " + type + ", all octets = <<>>: {frame_too_large," + size + ","
                            + (maxFrameBytes - FrameType.OVERHEAD_BYTES) + "}");
        }
        if (readable < size + FrameType.OVERHEAD_BYTES) {
            return false;
        }
        int channel = firstWord >>> 8 & 0xffff;
        int start = offset + FrameType.HEADER_BYTES;
        int end = start + (int) size;
        in.readerIndex(end + 1);
        frameCount++;
        int endMarker = in.getUnsignedByte(end);
        if (endMarker != FrameType.END) {
            isFramingBroken = true;
            throw frameError(type, in.slice(start, end - start), "{invalid_frame_end_marker," + endMarker + "}");
        }
        dispatch(type, channel, in, start, end);
        return true;
    }

    private void dispatch(int type, int channel, ByteBuf in, int start, int end) {
        switch (type) {
            case FrameType.METHOD -> sink.onMethod(channel, decodeMethod(in, start, end));
            case FrameType.HEADER -> decodeHeader(channel, in, start, end);
            case FrameType.BODY -> sink.onBody(channel, in, start, end - start);
            case FrameType.HEARTBEAT -> decodeHeartbeat(channel, in.slice(start, end - start));
            default -> throw frameError(type, in.slice(start, end - start), "unknown_frame");
        }
    }

    private Method decodeMethod(ByteBuf in, int start, int end) {
        Method cached = lastPublish;
        if (cached != null && publishInterner.matchesLast(in, start, end - start)) {
            return cached;
        }
        Method method = readMethod(in, start, end);
        if (method instanceof BasicMethod.Publish) {
            lastPublish = method;
            publishInterner.read(in, start, end - start);
        }
        return method;
    }

    private Method readMethod(ByteBuf in, int start, int end) {
        if (end - start < 4) {
            throw frameError(FrameType.METHOD, in.slice(start, end - start), "unknown_frame");
        }
        int classId = in.getUnsignedShort(start);
        int methodId = in.getUnsignedShort(start + 2);
        int nextFrameIndex = in.readerIndex();
        in.readerIndex(start + 4);
        reader.start(in, end);
        Method method;
        try {
            method = MethodRegistry.read(classId, methodId, reader);
            if (!reader.isAtEnd()) {
                throw MethodReader.TruncatedException.INSTANCE;
            }
        } catch (MethodReader.TruncatedException e) {
            String args = ErlangBinaryFormatter.formatAsNumbers(in.slice(start + 4, end - start - 4));
            throw AmqpException.connection(ReplyCode.FRAME_ERROR, "cannot decode " + args)
                    .withMethod(classId, methodId);
        } catch (AmqpException e) {
            throw e.code() == ReplyCode.SYNTAX_ERROR ? e.withMethod(classId, methodId) : e;
        } finally {
            in.readerIndex(nextFrameIndex);
        }
        return method;
    }

    private void decodeHeader(int channel, ByteBuf in, int start, int end) {
        if (end - start < CONTENT_HEADER_BYTES + 2) {
            throw frameError(FrameType.HEADER, in.slice(start, end - start), "unknown_frame");
        }
        sink.onHeader(
                channel,
                in.getUnsignedShort(start),
                in.getLong(start + 4),
                propertiesInterner.read(in, start + CONTENT_HEADER_BYTES, end - start - CONTENT_HEADER_BYTES));
    }

    private void decodeHeartbeat(int channel, ByteBuf payload) {
        if (payload.isReadable()) {
            throw frameError(FrameType.HEARTBEAT, payload, "unknown_frame");
        } else if (channel != 0) {
            throw unexpected(FrameType.HEARTBEAT, payload);
        }
        sink.onHeartbeat();
    }

    /** Returns the error for an unexpected content header, such as one on channel 0. */
    public static AmqpException unexpectedHeader(byte[] properties) {
        return unexpected(FrameType.HEADER, Unpooled.wrappedBuffer(properties));
    }

    /** Returns the error for an unexpected body frame, such as one on channel 0. */
    public static AmqpException unexpectedBody(ByteBuf payload) {
        return unexpected(FrameType.BODY, payload);
    }

    private static AmqpException unexpected(int type, ByteBuf payload) {
        return AmqpException.connection(
                ReplyCode.UNEXPECTED_FRAME, "type " + type + ", " + ErlangBinaryFormatter.snippet(payload));
    }

    private static AmqpException frameError(int type, ByteBuf payload, String detail) {
        return AmqpException.connection(
                ReplyCode.FRAME_ERROR, "type " + type + ", " + ErlangBinaryFormatter.snippet(payload) + ": " + detail);
    }
}
