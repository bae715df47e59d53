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
 * Implements direct reply-to for one channel. The client consumes from the pseudo-queue
 * {@value ReplyAddress#PSEUDO_QUEUE}, and publishes requests with this name as reply_to. The channel replaces the name
 * with its own address. Replies published to that address are delivered to the consumer without acknowledgement. A
 * channel has at most one such consumer. Used on the connection's event loop.
 *
 * <p>Replies are dropped while the client has at least {@link #MAX_PENDING_BYTES} of unread data. Back-pressure would
 * stall the responder, which serves other clients too.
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

    DirectReplies(BiConsumer<ChannelContext.DeliveryWriter, Message> replySender, ConnectionContext context) {
        this.replySender = replySender;
        this.context = context;
    }

    /** Starts the reply consumer, with a client-chosen or generated tag. */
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

    /** Whether the reply_to property is the pseudo-queue name, which the channel must replace with its address. */
    public static boolean usesDirectReplyTo(PropertyIndex properties) {
        return properties.hasValue(Property.REPLY_TO, PSEUDO_QUEUE_BYTES);
    }

    /** Replaces the pseudo-queue name in reply_to, if present, with this channel's address. */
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

    /** Checks whether the channel with this reply address is still open. Implements queue.declare for the address. */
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

    /** Unregisters the consumer when it is cancelled or the channel closes. */
    void close() {
        if (address != null) {
            context.vhost().replies().close(address);
            address = null;
        }
    }
}
