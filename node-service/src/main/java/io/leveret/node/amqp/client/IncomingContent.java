package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.FrameDecoder;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.message.PropertyIndex;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Passes a channel's delivered messages to its listener, skipping other content. Owned by the reader thread. */
final class IncomingContent {
    private static final int PERSISTENT = 2;

    private final ChannelListener listener;
    private final int maxBodyBytes;
    private BasicMethod.@Nullable Deliver delivery;
    /** The header of a delivery that the listener has not yet accepted, or null. */
    private @Nullable Header pendingHeader;
    /** The destination of the current body, or null while content is being skipped. */
    private @Nullable BodySink sink;

    private int remainingBytes;

    @SuppressWarnings("ArrayRecordComponent") // the record's equals and hashCode are never used
    private record Header(Delivery delivery, byte[] properties) {}

    IncomingContent(ChannelListener listener, int maxBodyBytes) {
        this.listener = listener;
        this.maxBodyBytes = maxBodyBytes;
    }

    void expect(BasicMethod.Deliver next) {
        delivery = next;
        sink = null;
    }

    void onHeader(long bodyBytes, byte[] properties) {
        BasicMethod.Deliver current = delivery;
        if (current == null) {
            return;
        }
        if (bodyBytes < 0 || bodyBytes > maxBodyBytes) {
            skip(current, "it has " + bodyBytes + " bytes, and max_message_size here is " + maxBodyBytes);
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
        delivery = null;
        remainingBytes = (int) bodyBytes;
        pendingHeader = new Header(
                new Delivery(
                        current.deliveryTag(),
                        current.isRedelivered(),
                        current.exchange(),
                        current.routingKey(),
                        remainingBytes,
                        isPersistent),
                properties);
    }

    /** Offers the pending delivery to the listener. On false, the caller must retry before reading another frame. */
    boolean admit() {
        Header header = pendingHeader;
        if (header != null) {
            sink = listener.onDelivery(header.delivery(), header.properties());
            if (sink == null) {
                return false;
            }
            pendingHeader = null;
            completeIfDone(sink);
        }
        return true;
    }

    private void skip(BasicMethod.Deliver current, String reason) {
        delivery = null;
        listener.onDeliverySkipped(current.deliveryTag(), reason);
    }

    void onBody(ByteBuf in, int start, int length) {
        BodySink current = sink;
        if (current == null) {
            return;
        }
        if (length > remainingBytes) {
            throw FrameDecoder.unexpectedBody(in.slice(start, length));
        }
        current.write(in.array(), in.arrayOffset() + start, length);
        remainingBytes -= length;
        completeIfDone(current);
    }

    private void completeIfDone(BodySink current) {
        if (remainingBytes == 0) {
            sink = null;
            current.complete();
        }
    }
}
