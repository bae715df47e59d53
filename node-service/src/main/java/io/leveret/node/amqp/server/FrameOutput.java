package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.DeliverTemplate;
import io.leveret.node.amqp.wire.FrameEncoder;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Message;
import io.leveret.node.clients.SendBuffer;
import io.netty.buffer.ByteBuf;

/** Encodes the frames of one connection into its {@link SendBuffer}. Owned by the connection's event loop. */
final class FrameOutput {
    private final SendBuffer out;
    private int maxPayloadBytes = FrameEncoder.maxPayloadBytes(4096);
    private long sentFrames;

    FrameOutput(SendBuffer out) {
        this.out = out;
    }

    void setMaxFrameBytes(int maxFrameBytes) {
        maxPayloadBytes = FrameEncoder.maxPayloadBytes(maxFrameBytes);
    }

    long sentFrames() {
        return sentFrames;
    }

    void writeMethod(int channel, Method method) {
        FrameEncoder.writeMethod(out.openBuffer(), channel, method);
        sentFrames++;
        out.onFrameWritten();
    }

    void writeHeartbeat() {
        FrameEncoder.writeHeartbeat(out.openBuffer());
        sentFrames++;
        out.onFrameWritten();
    }

    /** Writes a method followed by its message content. */
    void writeContent(int channel, Method method, Message message) {
        FrameEncoder.writeMethod(out.openBuffer(), channel, method);
        writeContent(channel, message);
    }

    void writeDelivery(DeliverTemplate template, int channel, long tag, boolean isRedelivered, Message message) {
        template.write(out.openBuffer(message.memoryBytes()), tag, isRedelivered, message);
        writeContent(channel, message);
    }

    private void writeContent(int channel, Message message) {
        FrameEncoder.writeHeader(out.openBuffer(), channel, CcHeaders.withoutBcc(message));
        sentFrames += 2;
        byte[] body = message.body();
        if (body.length >= SendBuffer.LARGE_BODY_BYTES) {
            out.streamBody(body.length, (target, offset) -> writeBody(target, channel, body, offset));
        } else {
            for (int offset = 0; offset < body.length; out.onFrameWritten()) {
                offset = writeBody(out.openBuffer(), channel, body, offset);
            }
        }
        out.onFrameWritten();
    }

    private int writeBody(ByteBuf target, int channel, byte[] body, int offset) {
        int length = Math.min(maxPayloadBytes, body.length - offset);
        FrameEncoder.writeBody(target, channel, body, offset, length);
        sentFrames++;
        return offset + length;
    }
}
