package io.leveret.node.amqp.wire;

import io.leveret.model.LosslessUtf8;
import io.leveret.node.broker.message.Message;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Writes the basic.deliver frames of one consumer. The encoded frame is reused while successive messages have the same
 * exchange and routing key, and only the delivery tag and the redelivered bit change.
 */
public final class DeliverTemplate {
    private final int channel;
    private final byte[] consumerTag;
    private String exchange = "";
    private String routingKey = "";
    private ByteBuffer frame;

    public DeliverTemplate(int channel, String consumerTag) {
        this.channel = channel;
        this.consumerTag = consumerTag.getBytes(StandardCharsets.UTF_8);
        frame = encode();
    }

    public void write(ByteBuf out, long deliveryTag, boolean isRedelivered, Message message) {
        if (!exchange.equals(message.exchange()) || !routingKey.equals(message.routingKey())) {
            exchange = message.exchange();
            routingKey = message.routingKey();
            frame = encode();
        }
        int tagOffset = FrameType.HEADER_BYTES + Integer.BYTES + 1 + consumerTag.length;
        frame.putLong(tagOffset, deliveryTag).put(tagOffset + Long.BYTES, (byte) (isRedelivered ? 1 : 0));
        out.writeBytes(frame.array(), frame.arrayOffset(), frame.capacity());
    }

    private ByteBuffer encode() {
        byte[] exchangeBytes = exchange.getBytes(StandardCharsets.UTF_8);
        byte[] keyBytes = LosslessUtf8.encode(routingKey);
        int size = Integer.BYTES
                + 1
                + consumerTag.length
                + Long.BYTES
                + 1
                + 1
                + exchangeBytes.length
                + 1
                + keyBytes.length;
        ByteBuffer buf = ByteBuffer.allocate(FrameType.OVERHEAD_BYTES + size);
        buf.put((byte) FrameType.METHOD)
                .putShort((short) channel)
                .putInt(size)
                .putInt(MethodRegistry.id(BasicMethod.Deliver.class));
        buf.put((byte) consumerTag.length).put(consumerTag).putLong(0).put((byte) 0);
        buf.put((byte) exchangeBytes.length)
                .put(exchangeBytes)
                .put((byte) keyBytes.length)
                .put(keyBytes);
        return buf.put((byte) FrameType.END);
    }
}
