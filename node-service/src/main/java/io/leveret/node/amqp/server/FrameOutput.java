package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.DeliverTemplate;
import io.leveret.node.amqp.wire.FrameEncoder;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.Message;
import io.leveret.node.clients.SendBuffer;
import io.netty.buffer.ByteBuf;

/** Encodes the frames of one connection into its {@link SendBuffer}. Used on the connection's event loop. */
final class FrameOutput {
    private final SendBuffer out;
    private int payloadBytesMax = FrameEncoder.payloadBytesMax(4096);
    private long sentFrames;

    FrameOutput(SendBuffer out) {
        this.out = out;
    }

    void setFrameBytesMax(int frameBytesMax) {
        payloadBytesMax = FrameEncoder.payloadBytesMax(frameBytesMax);
    }

    long sentFrames() {
        return sentFrames;
    }

    void method(int channel, Method method) {
        FrameEncoder.writeMethod(out.open(), channel, method);
        sentFrames++;
        out.written();
    }

    void heartbeat() {
        FrameEncoder.writeHeartbeat(out.open());
        sentFrames++;
        out.written();
    }

    /** A method with a message. */
    void content(int channel, Method method, Message message) {
        FrameEncoder.writeMethod(out.open(), channel, method);
        content(channel, message);
    }

    void deliver(DeliverTemplate template, int channel, long deliveryTag, boolean isRedelivered, Message message) {
        template.write(out.open(message.memoryBytes()), deliveryTag, isRedelivered, message);
        content(channel, message);
    }

    private void content(int channel, Message message) {
        FrameEncoder.writeHeader(out.open(), channel, CcHeaders.shown(message));
        sentFrames += 2;
        byte[] body = message.body();
        if (body.length >= SendBuffer.LARGE_BODY_BYTES) {
            out.stream(body.length, (into, at) -> writeBody(into, channel, body, at));
        } else {
            for (int at = 0; at < body.length; out.written()) {
                at = writeBody(out.open(), channel, body, at);
            }
        }
        out.written();
    }

    private int writeBody(ByteBuf into, int channel, byte[] body, int at) {
        int length = Math.min(payloadBytesMax, body.length - at);
        FrameEncoder.writeBody(into, channel, body, at, length);
        sentFrames++;
        return at + length;
    }
}
