package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.Method;
import org.jspecify.annotations.Nullable;

/** Hears what the broker sends unasked, on the thread that reads for all channels. It must not block. */
public interface ChannelListener {
    ChannelListener NONE = new ChannelListener() {};

    /**
     * A delivery begins. Only this method may block, while it has no room, and briefly enough for heartbeats.
     *
     * @return null if no room for its body has come: the connection is not read, and this is asked again
     */
    default @Nullable BodySink onDelivery(Delivery delivery, byte[] properties) {
        return BodySink.DISCARD;
    }

    /** A delivery that this node cannot take. It stays unacknowledged. */
    default void onDeliverySkipped(long tag, String reason) {}

    /** A basic.ack, basic.nack, basic.return or basic.cancel. */
    default void onNotification(Method method) {}

    /** The broker accepts no publishes now (true), or accepts them again. */
    default void onBlockedChanged(boolean isBlocked) {}

    /** All publishes so far are written to the socket. On the thread that writes. */
    default void onPublishesWritten() {}

    /** Not called after {@link ClientChannel#close}. Any thread. */
    default void onChannelClosed(ClientException reason) {}
}
