package io.leveret.node.amqp.client;

import io.leveret.node.amqp.wire.Method;
import org.jspecify.annotations.Nullable;

/** Receives a channel's asynchronous events on the reader thread that all channels share. Must not block. */
public interface ChannelListener {
    ChannelListener NONE = new ChannelListener() {};

    /**
     * Called when a delivery starts. Unlike the other callbacks it may block, but only briefly, or heartbeats are late.
     *
     * @return the sink for the body, or null if there is no capacity yet, which pauses reading until a retry succeeds
     */
    default @Nullable BodySink onDelivery(Delivery delivery, byte[] properties) {
        return BodySink.DISCARD;
    }

    /** Called for a delivery that is too large or malformed. The message stays unacknowledged. */
    default void onDeliverySkipped(long tag, String reason) {}

    /** Called for a basic.ack, basic.nack, basic.return or basic.cancel. */
    default void onNotification(Method method) {}

    /** Called when the remote broker blocks or unblocks publishing. */
    default void onBlockedChanged(boolean isBlocked) {}

    /** Called on the writer thread when all pending publishes have been written to the socket. */
    default void onPublishesWritten() {}

    /** Called from any thread when the channel fails, but not after {@link ClientChannel#close}. */
    default void onChannelClosed(ClientException reason) {}
}
