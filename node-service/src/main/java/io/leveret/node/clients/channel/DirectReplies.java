package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.message.PropertyIndex;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.ReplyAddress;
import io.leveret.node.broker.vhost.ReplyConsumer;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Direct reply-to on one channel. The client consumes from {@value ReplyAddress#PSEUDO_QUEUE}, which is not a queue, and
 * publishes requests with this name as reply_to. The channel replaces the name by its own address. Answers that are
 * published to the address are delivered to the consumer, without acknowledgement. A channel has one such consumer.
 * Used on the connection's event loop.
 *
 * <p>Bound: further answers are dropped while the client leaves {@link #MAX_PENDING_BYTES} unread.
 */
public final class DirectReplies implements ReplyConsumer {
    public static final int MAX_PENDING_BYTES = 16 << 20;

    private static final byte[] PSEUDO_QUEUE_BYTES = ReplyAddress.PSEUDO_QUEUE.getBytes(StandardCharsets.US_ASCII);

    private final BiConsumer<ChannelContext.DeliveryWriter, Message> replySender;
    private final ConnectionContext context;

    @Nullable
    private ReplyAddress address;

    private ChannelContext.@Nullable DeliveryWriter writer;

    private String consumerTag = "";

    /** @param replySender delivers an answer to the consumer */
    DirectReplies(BiConsumer<ChannelContext.DeliveryWriter, Message> replySender, ConnectionContext context) {
        this.replySender = replySender;
        this.context = context;
    }

    /** Starts the consumer. @param tag chosen by the client, or generated */
    void consume(boolean isNoAck, String tag, ChannelContext.DeliveryWriter deliveryWriter) {
        if (!isNoAck) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "reply consumer cannot acknowledge");
        } else if (address != null) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "reply consumer already set");
        }
        consumerTag = tag;
        writer = deliveryWriter;
        address = context.vhost().replies().open(this);
    }

    boolean isConsumer(String tag) {
        return address != null && consumerTag.equals(tag);
    }

    /** Whether the reply_to of these properties is the name that the channel replaces by its address. */
    public static boolean usesDirectReplyTo(PropertyIndex properties) {
        return properties.hasValue(Property.REPLY_TO, PSEUDO_QUEUE_BYTES);
    }

    /** Replaces the name in reply_to by this channel's address. Returns other messages as they are. */
    Message withAddress(Message request) {
        MessageProperties properties = MessageProperties.of(request);
        if (!ReplyAddress.PSEUDO_QUEUE.equals(properties.text(Property.REPLY_TO))) {
            return request;
        }
        ReplyAddress replyAddress = address;
        if (replyAddress == null) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, "fast reply consumer does not exist");
        }
        byte[] header = properties.toBuilder()
                .text(Property.REPLY_TO, replyAddress.name())
                .toBytes();
        return new Message(request.exchange(), request.routingKey(), header, request.body(), request.isPersistent());
    }

    /**
     * Whether the channel with this reply address is open. A declare of the address asks for this, and creates nothing.
     */
    public CompletionStage<Boolean> addressExists(String name) {
        if (name.equals(ReplyAddress.PSEUDO_QUEUE)) {
            return CompletableFuture.completedFuture(true);
        }
        ReplyAddress parsed = ReplyAddress.parse(name);
        return parsed == null
                ? CompletableFuture.completedFuture(false)
                : context.vhost().replies().isOpen(parsed);
    }

    @Override
    public SerialExecutor executor() {
        return context.executor();
    }

    @Override
    public void deliver(Message message) {
        if (address != null && context.sendBuffer().pendingBytes() < MAX_PENDING_BYTES) {
            replySender.accept(Objects.requireNonNull(writer), message);
        }
    }

    /** Ends the consumer, because it is cancelled or the channel closes. */
    void close() {
        if (address != null) {
            context.vhost().replies().close(address);
            address = null;
        }
    }
}
