package io.leveret.node.amqp.wire;

import io.leveret.node.broker.message.Message;
import io.netty.buffer.ByteBuf;

/** Encodes AMQP frames into a buffer. */
public final class FrameEncoder {
    private static final int BASIC_CLASS_ID = BasicMethod.CLASS_ID;

    private FrameEncoder() {}

    public static void writeMethod(ByteBuf out, int channel, Method method) {
        int frameStart = startFrame(out, FrameType.METHOD, channel);
        out.writeInt(method.id());
        method.write(out);
        endFrame(out, frameStart);
    }

    public static void writeHeartbeat(ByteBuf out) {
        endFrame(out, startFrame(out, FrameType.HEARTBEAT, 0));
    }

    /** Writes the content header frame of a message. */
    public static void writeHeader(ByteBuf out, int channel, Message message) {
        byte[] header = message.header();
        // Combine fields into a few wide writes, because each ByteBuf write does a bounds check.
        out.writeLong(packFrameHeader(FrameType.HEADER, channel, header.length + 12));
        out.writeMedium(BASIC_CLASS_ID << 16); // the low byte of the class id, then the unused 16-bit weight field
        out.writeLong(message.body().length);
        out.writeBytes(header);
        out.writeByte(FrameType.END);
    }

    /** Packs the seven-byte frame header into a long, followed by a zero byte. */
    private static long packFrameHeader(int type, int channel, int payloadBytes) {
        return (long) type << 56 | (long) channel << 40 | (long) payloadBytes << 8;
    }

    /** Writes one body frame with the given slice of the body. */
    public static void writeBody(ByteBuf out, int channel, byte[] body, int offset, int length) {
        out.writeMedium(FrameType.BODY << 16 | channel);
        out.writeInt(length);
        out.writeBytes(body, offset, length);
        out.writeByte(FrameType.END);
    }

    public static int maxPayloadBytes(int maxFrameBytes) {
        return maxFrameBytes - FrameType.OVERHEAD_BYTES;
    }

    private static int startFrame(ByteBuf out, int type, int channel) {
        int frameStart = out.writerIndex();
        out.writeByte(type);
        out.writeShort(channel);
        out.writeInt(0);
        return frameStart;
    }

    private static void endFrame(ByteBuf out, int frameStart) {
        out.setInt(frameStart + 3, out.writerIndex() - frameStart - FrameType.HEADER_BYTES);
        out.writeByte(FrameType.END);
    }
}
