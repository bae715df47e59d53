package io.leveret.node.broker.vhost;

import static java.util.Objects.requireNonNull;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.message.Expiration;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.PublishSource.Rule;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The path of one publisher's messages into a vhost. It applies the rules that its {@link PublishSource} has, in three steps:
 * {@link #blockedBy}, {@link #admit} and {@link #send}. Between them the publisher may wait, as a transaction does. One
 * thread admits, and nothing here blocks.
 */
public final class PublishPath {
    private final PublishSource way;
    private final VhostName vhost;
    private final Router router;
    private final Firehose firehose;
    private final PublishServices services;
    private final @Nullable UserContext author;

    /** The exchange for which the write permission was checked in this batch. */
    private @Nullable String allowedExchange;

    private PermissionChecker.RoutingKeyChecker allowedKeys = key -> {};

    /** Who publishes, unless it is the broker itself. */
    record UserContext(
            PermissionChecker rights, Supplier<Firehose.TraceContext> tap, PublishServices.PublishRecorder counts) {}

    /** Gives each copy of a message the number under which it is answered. */
    @FunctionalInterface
    public interface SequenceAssigner {
        /** @param queue null for a direct reply */
        long numberFor(@Nullable QueueHandle queue, Message message);
    }

    PublishPath(
            PublishSource way,
            VhostName vhost,
            Router router,
            Firehose firehose,
            PublishServices services,
            @Nullable UserContext author) {
        this.way = way;
        this.vhost = vhost;
        this.router = router;
        this.firehose = firehose;
        this.services = services;
        this.author = author;
    }

    /** Why the publisher must wait; null if it need not. Any thread. */
    public @Nullable String blockedBy() {
        return way.has(Rule.ALARMS) ? services.blockedBy().apply(vhost) : null;
    }

    /**
     * Checks a message and finds where it goes. Throws {@link io.leveret.node.broker.auth.AccessRefusedException} or
     * {@link BrokerException}. After NOT_FOUND the caller may wait for {@link VirtualHost#upToDate} and try again. It must do so
     * with {@link #whenCurrent} after a {@link StaleDefinitionsException}.
     */
    public RoutedMessage admit(Message message) {
        endBatch();
        checkSize(message);
        return admitInBatch(message, false);
    }

    /** As {@link #admit}, for a message that passes no exchange. It takes the permissions for the default exchange. */
    public RoutedMessage admit(Message message, QueueHandle queue) {
        endBatch();
        checkSize(message);
        routingImage(); // the handle may belong to a queue that another node has replaced
        checkRights("", queue.name().value());
        checkProperties(message);
        return new RoutedMessage(message, List.of(queue));
    }

    /**
     * As {@link #admit}, for a protocol that has asked {@link #sizeFault} before it read the body. The permission for an
     * exchange holds until {@link #endBatch}.
     *
     * @param isPlain the caller knows that the message has no user_id and no expiration, which saves decoding it
     */
    public RoutedMessage admitInBatch(Message message, boolean isPlain) {
        DefinitionsImage image = routingImage();
        checkRights(message.exchange(), message.routingKey());
        RoutedMessage routed = router.route(message, image, way.has(Rule.INTERNAL_EXCHANGES));
        if (!isPlain) {
            checkProperties(message);
        }
        if (!way.has(Rule.REPLIES) && !routed.replies().isEmpty()) {
            routed = new RoutedMessage(routed.message(), routed.queues());
        }
        return way.has(Rule.STANDBY_COPY) ? router.withCopy(routed) : routed;
    }

    /** Whether a message whose body has not arrived yet would go to a stalled queue. A hint, without any checks. */
    public boolean isDestinationStalled(Message withoutBody) {
        try {
            return router.route(withoutBody, router.definitions().image(), false)
                    .isStalled();
        } catch (BrokerException refusedOnAdmission) {
            return false;
        }
    }

    private DefinitionsImage routingImage() {
        Definitions definitions = router.definitions();
        DefinitionsImage image = way.has(Rule.LEASE) ? definitions.currentImage() : definitions.image();
        if (image == null) {
            throw new StaleDefinitionsException();
        }
        return image;
    }

    /** Completes when a message that was refused as stale should be admitted again. Fails with a {@link BrokerException}. */
    public CompletionStage<?> whenCurrent() {
        return DefinitionSubmitter.whenCurrent(router.definitions());
    }

    public boolean isInBatch() {
        return allowedExchange != null;
    }

    public void endBatch() {
        allowedExchange = null;
    }

    private void checkRights(String exchange, String routingKey) {
        if (way.has(Rule.RIGHTS)) {
            if (!exchange.equals(allowedExchange)) {
                allowedKeys = requireNonNull(author).rights.publish(new ExchangeName(vhost, exchange));
                allowedExchange = exchange;
            }
            allowedKeys.check(routingKey);
        }
    }

    private void checkSize(Message message) {
        if (way.has(Rule.SIZE)) {
            refuse(sizeFault("message size", message.body().length, services.messageBytesMax()));
        }
    }

    /** Why so many bytes, unsigned, are too many; null if they are not. */
    public static @Nullable String sizeFault(String what, long bytes, int bytesMax) {
        return bytes >= 0 && bytes <= bytesMax
                ? null
                : what + " " + Long.toUnsignedString(bytes) + " is larger than configured max size " + bytesMax;
    }

    private void checkProperties(Message message) {
        if (!way.has(Rule.USER_ID) && !way.has(Rule.EXPIRATION)) {
            return;
        }
        MessageProperties properties = MessageProperties.of(message);
        String claimed = properties.text(Property.USER_ID);
        String onlyUserId = claimed != null && way.has(Rule.USER_ID)
                ? requireNonNull(author).rights.onlyUserId()
                : null;
        if (onlyUserId != null && !onlyUserId.equals(claimed)) {
            refuse("user_id property set to '" + claimed + "' but authenticated user was '" + onlyUserId + "'");
        }
        refuse(way.has(Rule.EXPIRATION) ? Expiration.fault(properties) : null);
    }

    private static void refuse(@Nullable String fault) {
        if (fault != null) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, fault);
        }
    }

    /**
     * Traces and counts a message, and passes it on. Called on the publisher's executor, also for an unroutable message.
     * {@link RoutedMessage#receivers} answers follow, now or later.
     *
     * @param isRepeated see {@link QueueHandle#publishAgain}
     */
    public void send(Publisher publisher, SequenceAssigner numbers, RoutedMessage routed, boolean isRepeated) {
        List<QueueHandle> queues = routed.queues();
        Message message = routed.message().isWorthSharing(queues.size())
                ? routed.message().shared()
                : routed.message();
        if (way.has(Rule.STATISTICS)) {
            requireNonNull(author).counts.published(vhost, message.exchange(), queues.size());
        }
        // A shovel that moves traces within their vhost would otherwise feed itself.
        if (way.has(Rule.TRACING) && firehose.isOn() && !(way == PublishSource.BRIDGE && Firehose.isTrace(message))) {
            firehose.published(requireNonNull(author).tap.get(), routed);
        }
        for (int i = 0; i < queues.size(); i++) {
            QueueHandle queue = queues.get(i);
            if (isRepeated) {
                queue.publishAgain(publisher, numbers.numberFor(queue, message), message);
            } else {
                queue.publish(publisher, numbers.numberFor(queue, message), message);
            }
        }
        List<ReplyAddress> replies = routed.replies();
        for (int i = 0; i < replies.size(); i++) {
            services.replies().deliver(publisher, numbers.numberFor(null, message), replies.get(i), message);
        }
    }
}
