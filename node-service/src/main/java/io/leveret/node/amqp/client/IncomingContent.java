package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.FrameDecoder;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.message.PropertyIndex;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Passes the content of the deliveries of one channel to its listener, and skips other content. The reader's thread. */
final class IncomingContent {
    private static final int PERSISTENT = 2;

    private final ChannelListener listener;
    private final int bytesMax;
    private BasicMethod.@Nullable Deliver delivery;
    /** Null unless the listener has had no room for it yet. */
    private @Nullable Header waiting;
    /** Null while content is skipped. */
    private @Nullable BodySink sink;

    private int left;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Header(Delivery delivery, byte[] properties) {}

    IncomingContent(ChannelListener listener, int bytesMax) {
        this.listener = listener;
        this.bytesMax = bytesMax;
    }

    void expect(BasicMethod.Deliver next) {
        delivery = next;
        sink = null;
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
        delivery = null;
        left = (int) bodyBytes;
        waiting = new Header(
                new Delivery(
                        current.deliveryTag(),
                        current.isRedelivered(),
                        current.exchange(),
                        current.routingKey(),
                        left,
                        isPersistent),
                properties);
    }

    /** Follows each header. @return false if it must be called again before the next frame */
    boolean admit() {
        Header header = waiting;
        if (header != null) {
            sink = listener.receive(header.delivery(), header.properties());
            if (sink == null) {
                return false;
            }
            waiting = null;
            completeIfWhole(sink);
        }
        return true;
    }

    private void skip(BasicMethod.Deliver current, String reason) {
        delivery = null;
        listener.skipped(current.deliveryTag(), reason);
    }

    void body(ByteBuf in, int start, int length) {
        BodySink current = sink;
        if (current == null) {
            return;
        }
        if (length > left) {
            throw FrameDecoder.unexpectedBody(in.slice(start, length));
        }
        current.write(in.array(), in.arrayOffset() + start, length);
        left -= length;
        completeIfWhole(current);
    }

    private void completeIfWhole(BodySink current) {
        if (left == 0) {
            sink = null;
            current.complete();
        }
    }
}
