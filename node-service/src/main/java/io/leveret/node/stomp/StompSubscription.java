package io.leveret.node.stomp;

import io.leveret.node.broker.message.Message;
import io.leveret.node.clients.channel.ChannelContext;
import java.util.ArrayDeque;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Writes a subscription's MESSAGE frames, and tracks what a cumulative ACK covers. Used on the connection's loop. */
final class StompSubscription implements ChannelContext.DeliveryWriter {

    static final String SEPARATOR = "@@";

    private final FrameOutput out;
    private final @Nullable String id;
    private final Destination destination;
    private final AckMode mode;
    private final String idPrefix;
    private final boolean hasAckHeader;

    /** The tags of unacknowledged deliveries in {@code client} ack mode, ascending. Limited by the prefetch count. */
    private final ArrayDeque<Long> unsettled = new ArrayDeque<>(0);

    enum AckMode {
        AUTO,
        /** An ACK or NACK also covers all earlier messages of the subscription. */
        CLIENT,
        CLIENT_INDIVIDUAL;

        static AckMode of(Frame frame) {
            String value = frame.headers().getOrDefault("ack", "auto");
            return switch (value) {
                case "auto" -> AUTO;
                case "client" -> CLIENT;
                case "client-individual" -> CLIENT_INDIVIDUAL;
                default ->
                    throw StompException.nonFatal(
                            "Invalid header",
                            "'ack' must be auto, client or client-individual, but is '" + value + "'.");
            };
        }
    }

    /** @param id null for a STOMP 1.0 subscription without an id */
    StompSubscription(
            Session session,
            FrameOutput out,
            String consumerTag,
            @Nullable String id,
            Destination destination,
            AckMode mode) {
        this.out = out;
        this.id = id;
        this.destination = destination;
        this.mode = mode;
        idPrefix = consumerTag + SEPARATOR + session.id() + SEPARATOR;
        hasAckHeader = mode != AckMode.AUTO && session.version().equals(ConnectParameters.NEWEST_VERSION);
    }

    Destination destination() {
        return destination;
    }

    /** The tags of unsettled deliveries. Only tracked in {@code client} mode. */
    Iterable<Long> unsettled() {
        return unsettled;
    }

    @Override
    public void write(long tag, boolean isRedelivered, Message message) {
        if (mode == AckMode.CLIENT) {
            unsettled.add(tag);
        }
        String messageId = idPrefix + tag;
        FrameHeaderEncoder headers = new FrameHeaderEncoder("MESSAGE")
                .add(MessageHeaders.SUBSCRIPTION, id)
                .add(Frame.DESTINATION, Destination.format(message.exchange(), message.routingKey()))
                .add(MessageHeaders.MESSAGE_ID, messageId)
                .add(MessageHeaders.REDELIVERED, String.valueOf(isRedelivered))
                .add(MessageHeaders.ACK, hasAckHeader ? messageId : null);
        MessageHeaders.addTo(headers, message);
        out.send(headers, message.body());
    }

    /** Settles a delivery and, in {@code client} mode, all earlier deliveries of this subscription only. */
    void settle(long tag, LongConsumer settleOne) {
        if (unsettled.contains(tag)) {
            for (long earlier = unsettled.remove(); earlier != tag; earlier = unsettled.remove()) {
                settleOne.accept(earlier);
            }
        }
        settleOne.accept(tag);
    }
}
