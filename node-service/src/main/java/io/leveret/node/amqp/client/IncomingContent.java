package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.FrameDecoder;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.message.PropertyIndex;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Joins the content frames of one channel into messages. Only deliveries are kept. The reader's thread. */
final class IncomingContent {
    private static final int PERSISTENT = 2;

    private final ChannelListener listener;
    private final int bytesMax;
    private BasicMethod.@Nullable Deliver delivery;
    /** Null while content is skipped. */
    private @Nullable Message message;

    private int filled;

    IncomingContent(ChannelListener listener, int bytesMax) {
        this.listener = listener;
        this.bytesMax = bytesMax;
    }

    void expect(BasicMethod.Deliver next) {
        delivery = next;
    }

    void header(long bodyBytes, byte[] properties) {
        BasicMethod.Deliver current = delivery;
        if (current == null) {
            return;
        }
        if (bodyBytes < 0 || bodyBytes > bytesMax) {
            skip(current, "it has " + bodyBytes + " bytes, and max_message_size here is " + bytesMax);
            return;
        }
        PropertyIndex index = new PropertyIndex();
        try {
            index.index(properties);
            index.checkHeaders();
        } catch (FieldTableException e) {
            skip(current, "its properties are malformed: " + e.getMessage());
            return;
        }
        boolean isPersistent = index.octet(Property.DELIVERY_MODE) == PERSISTENT;
        message = new Message(
                current.exchange(), current.routingKey(), properties, new byte[(int) bodyBytes], isPersistent);
        filled = 0;
        deliverIfWhole(current, message);
    }

    private void skip(BasicMethod.Deliver current, String reason) {
        delivery = null;
        listener.skipped(current.deliveryTag(), reason);
    }

    void body(ByteBuf in, int start, int length) {
        BasicMethod.Deliver current = delivery;
        Message part = message;
        if (current == null || part == null) {
            return;
        }
        if (length > part.body().length - filled) {
            throw FrameDecoder.unexpectedBody(in.slice(start, length));
        }
        in.getBytes(start, part.body(), filled, length);
        filled += length;
        deliverIfWhole(current, part);
    }

    private void deliverIfWhole(BasicMethod.Deliver current, Message part) {
        if (filled == part.body().length) {
            delivery = null;
            message = null;
            listener.delivered(current.deliveryTag(), part, current.isRedelivered());
        }
    }
}
