package io.leveret.node.amqp.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * Decodes frames, and the methods in method frames. An incomplete frame stays in the caller's buffer.
 * The size of a frame is checked before its payload arrives, so a frame never needs more memory than the negotiated
 * frame size. After an error in the framing itself, the bytes that follow cannot be decoded ({@link #isLost}).
 */
public final class FrameDecoder {
    /** Class, weight, body size. */
    private static final int CONTENT_HEADER_BYTES = 12;

    /** The frame of connection.close-ok. */
    private static final byte[] CLOSE_OK = {
        FrameType.METHOD, 0, 0, 0, 0, 0, 4, 0, ConnectionMethod.CLASS_ID, 0, 51, (byte) FrameType.END
    };

    private final FrameSink sink;
    private final MethodReader reader = new MethodReader(Unpooled.EMPTY_BUFFER);
    private final ByteArrayInterner publishBytes = new ByteArrayInterner();
    private final ByteArrayInterner properties = new ByteArrayInterner();
    private @Nullable Method lastPublish;
    private int frameBytesMax;
    private boolean isLost;
    private long frames;

    public FrameDecoder(FrameSink sink, int frameBytesMax) {
        this.sink = sink;
        this.frameBytesMax = frameBytesMax;
    }

    /** Sets the negotiated frame size. */
    public void setFrameBytesMax(int bytes) {
        frameBytesMax = bytes;
    }

    /** Whether the framing is broken, so that nothing more can be decoded. */
    public boolean isLost() {
        return isLost;
    }

    /**
     * Whether the bytes end with connection.close-ok: the only method that is still recognised when the framing is
     * broken.
     */
    public static boolean endsWithCloseOk(ByteBuf in) {
        int at = in.writerIndex() - CLOSE_OK.length;
        if (at < in.readerIndex()) {
            return false;
        }
        for (int i = 0; i < CLOSE_OK.length; i++) {
            if (in.getByte(at + i) != CLOSE_OK[i]) {
                return false;
            }
        }
        return true;
    }

    /** Frames decoded so far. */
    public long frames() {
        return frames;
    }

    /**
     * Decodes the next frame and passes it to the sink.
     *
     * @return false when it is not complete yet
     * @throws AmqpException when the frame is malformed, or when the sink throws it; the frame is consumed then
     */
    public boolean decodeNext(ByteBuf in) {
        int readable = in.readableBytes();
        if (readable < FrameType.HEAD_BYTES) {
            return false;
        }
        int at = in.readerIndex();
        int first = in.getInt(at);
        int type = first >>> 24;
        long size = in.getUnsignedInt(at + 3);
        if (size > frameBytesMax - FrameType.OVERHEAD_BYTES) {
            isLost = true;
            throw AmqpException.connection(
                    ReplyCode.FRAME_ERROR,
                    "type " + type + ", all octets = <<>>: {frame_too_large," + size + ","
                            + (frameBytesMax - FrameType.OVERHEAD_BYTES) + "}");
        }
        if (readable < size + FrameType.OVERHEAD_BYTES) {
            return false;
        }
        int channel = first >>> 8 & 0xffff;
        int start = at + FrameType.HEAD_BYTES;
        int end = start + (int) size;
        in.readerIndex(end + 1);
        frames++;
        int last = in.getUnsignedByte(end);
        if (last != FrameType.END) {
            isLost = true;
            throw frameError(type, in.slice(start, end - start), "{invalid_frame_end_marker," + last + "}");
        }
        take(type, channel, in, start, end);
        return true;
    }

    private void take(int type, int channel, ByteBuf in, int start, int end) {
        switch (type) {
            case FrameType.METHOD -> sink.onMethod(channel, method(in, start, end));
            case FrameType.HEADER -> takeHeader(channel, in, start, end);
            case FrameType.BODY -> sink.onBody(channel, in, start, end - start);
            case FrameType.HEARTBEAT -> takeHeartbeat(channel, in.slice(start, end - start));
            default -> throw frameError(type, in.slice(start, end - start), "unknown_frame");
        }
    }

    private Method method(ByteBuf in, int start, int end) {
        Method known = lastPublish;
        if (known != null && publishBytes.areAt(in, start, end - start)) {
            return known;
        }
        Method method = readMethod(in, start, end);
        if (method instanceof BasicMethod.Publish) {
            lastPublish = method;
            publishBytes.read(in, start, end - start);
        }
        return method;
    }

    private Method readMethod(ByteBuf in, int start, int end) {
        if (end - start < 4) {
            throw frameError(FrameType.METHOD, in.slice(start, end - start), "unknown_frame");
        }
        int classId = in.getUnsignedShort(start);
        int methodId = in.getUnsignedShort(start + 2);
        int after = in.readerIndex();
        in.readerIndex(start + 4);
        reader.start(in, end);
        Method method;
        try {
            method = MethodRegistry.read(classId, methodId, reader);
            if (!reader.isAtEnd()) {
                throw MethodReader.TruncatedException.INSTANCE;
            }
        } catch (MethodReader.TruncatedException e) {
            String octets = ErlangBinaryFormatter.numbers(in.slice(start + 4, end - start - 4));
            throw AmqpException.connection(ReplyCode.FRAME_ERROR, "cannot decode " + octets)
                    .at(classId, methodId);
        } catch (AmqpException e) {
            throw e.code() == ReplyCode.SYNTAX_ERROR ? e.at(classId, methodId) : e;
        } finally {
            in.readerIndex(after);
        }
        return method;
    }

    private void takeHeader(int channel, ByteBuf in, int start, int end) {
        if (end - start < CONTENT_HEADER_BYTES + 2) {
            throw frameError(FrameType.HEADER, in.slice(start, end - start), "unknown_frame");
        }
        sink.onHeader(
                channel,
                in.getUnsignedShort(start),
                in.getLong(start + 4),
                properties.read(in, start + CONTENT_HEADER_BYTES, end - start - CONTENT_HEADER_BYTES));
    }

    private void takeHeartbeat(int channel, ByteBuf payload) {
        if (payload.isReadable()) {
            throw frameError(FrameType.HEARTBEAT, payload, "unknown_frame");
        } else if (channel != 0) {
            throw unexpected(FrameType.HEARTBEAT, payload);
        }
        sink.onHeartbeat();
    }

    /** The error for a content header on channel 0. */
    public static AmqpException unexpectedHeader(byte[] properties) {
        return unexpected(FrameType.HEADER, Unpooled.wrappedBuffer(properties));
    }

    /** The error for a body frame on channel 0. */
    public static AmqpException unexpectedBody(ByteBuf payload) {
        return unexpected(FrameType.BODY, payload);
    }

    private static AmqpException unexpected(int type, ByteBuf payload) {
        return AmqpException.connection(
                ReplyCode.UNEXPECTED_FRAME, "type " + type + ", " + ErlangBinaryFormatter.snippet(payload));
    }

    private static AmqpException frameError(int type, ByteBuf payload, String what) {
        return AmqpException.connection(
                ReplyCode.FRAME_ERROR, "type " + type + ", " + ErlangBinaryFormatter.snippet(payload) + ": " + what);
    }
}
