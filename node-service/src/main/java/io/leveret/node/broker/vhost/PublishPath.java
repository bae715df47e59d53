package io.leveret.node.broker.vhost;

import static java.util.Objects.requireNonNull;

import io.leveret.model.ExchangeName;
import io.leveret.model.LosslessUtf8;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.Expiration;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Unroutable;
import io.leveret.node.broker.vhost.PublishSource.Rule;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates, routes and sends one publisher's messages within a vhost. Applies the rules of its {@link PublishSource}
 * in three steps: {@link #blockedReason}, {@link #admit} and {@link #send}. The publisher may wait between them, as a
 * transaction does. Only one thread may admit messages, and no method blocks.
 */
public final class PublishPath {
    private final PublishSource source;
    private final VhostName vhost;
    private final Router router;
    private final Firehose firehose;
    private final PublishServices services;
    private final @Nullable UserContext user;

    /** The exchange whose write permission has been checked, cached until {@link #endBatch}. */
    private @Nullable String allowedExchange;

    private PermissionChecker.RoutingKeyChecker allowedKeys = key -> {};

    /** The publishing user's permissions, trace context and counters. Absent when the broker itself publishes. */
    record UserContext(
            PermissionChecker permissions,
            Supplier<Firehose.TraceContext> trace,
            PublishServices.PublishRecorder counts) {}

    /** Assigns each copy of a message the sequence number under which its result is reported. */
    @FunctionalInterface
    public interface SequenceAssigner {
        /** Returns the sequence number for the copy sent to {@code queue}. The queue is null for a direct reply. */
        long numberFor(@Nullable QueueHandle queue, Message message);

        /** Whether the message also goes to a store outside its route, so that an empty route does not discard it. */
        default boolean hasOtherDestination() {
            return false;
        }
    }

    PublishPath(
            PublishSource source,
            VhostName vhost,
            Router router,
            Firehose firehose,
            PublishServices services,
            @Nullable UserContext user) {
        this.source = source;
        this.vhost = vhost;
        this.router = router;
        this.firehose = firehose;
        this.services = services;
        this.user = user;
    }

    /** Returns the reason why the publisher is blocked, or null if it is not. May be called from any thread. */
    public @Nullable String blockedReason() {
        return source.has(Rule.ALARMS) ? services.blockedReason().apply(vhost) : null;
    }

    /**
     * Validates and routes a message. Throws {@link io.leveret.node.broker.auth.AccessRefusedException} or
     * {@link BrokerException}. After NOT_FOUND the caller may wait for {@link VirtualHost#catchUp} and retry. After a
     * {@link StaleDefinitionsException} it must wait for {@link #whenCurrent} and retry.
     */
    public RoutedMessage admit(Message message) {
        endBatch();
        checkSize(message);
        return admitInBatch(message, false);
    }

    /** Like {@link #admit}, for a message sent directly to a queue. Checks the default exchange's permissions. */
    public RoutedMessage admit(Message message, QueueHandle queue) {
        endBatch();
        checkSize(message);
        // Throws if the definitions are stale, since another node may have replaced the queue.
        checkKeyEncoding(message, routingImage());
        checkPermissions("", queue.name().value());
        checkProperties(message);
        return new RoutedMessage(message, List.of(queue));
    }

    /**
     * Like {@link #admit}, for a protocol that has called {@link #validateSize} before reading the body. The permission
     * for an exchange is cached until {@link #endBatch}.
     *
     * @param skipPropertyChecks true if the message is known to have no user_id or expiration, which avoids decoding it
     */
    public RoutedMessage admitInBatch(Message message, boolean skipPropertyChecks) {
        DefinitionsImage image = routingImage();
        checkKeyEncoding(message, image);
        checkPermissions(message.exchange(), message.routingKey());
        RoutedMessage routed = router.route(message, image, source.has(Rule.INTERNAL_EXCHANGES));
        if (!skipPropertyChecks) {
            checkProperties(message);
        }
        if (!source.has(Rule.REPLIES) && !routed.replies().isEmpty()) {
            routed = new RoutedMessage(routed.message(), routed.queues());
        }
        return source.has(Rule.STANDBY_COPY) ? router.withStandbyQueue(routed) : routed;
    }

    /** Predicts from its header whether a message will go to a queue whose leader is unavailable. Only a hint. */
    public boolean isDestinationStalled(Message headerOnly) {
        try {
            return router.route(headerOnly, router.definitions().image(), false).isStalled();
        } catch (BrokerException e) {
            return false;
        }
    }

    private DefinitionsImage routingImage() {
        Definitions definitions = router.definitions();
        DefinitionsImage image = source.has(Rule.LEASE) ? definitions.currentImage() : definitions.image();
        if (image == null) {
            throw new StaleDefinitionsException();
        }
        return image;
    }

    /** Completes when this node's definitions are up to date again, or fails with a {@link BrokerException}. */
    public CompletionStage<?> whenCurrent() {
        return DefinitionSubmitter.whenCurrent(router.definitions());
    }

    boolean isDeduplicated() {
        return source.has(Rule.DEDUPLICATION);
    }

    public boolean isInBatch() {
        return allowedExchange != null;
    }

    public void endBatch() {
        allowedExchange = null;
    }

    private void checkPermissions(String exchange, String routingKey) {
        if (source.has(Rule.PERMISSIONS)) {
            if (!exchange.equals(allowedExchange)) {
                allowedKeys = requireNonNull(user).permissions.checkPublish(new ExchangeName(vhost, exchange));
                allowedExchange = exchange;
            }
            allowedKeys.check(routingKey);
        }
    }

    private void checkKeyEncoding(Message message, DefinitionsImage image) {
        // A dead letter was accepted earlier, and must not be dropped because this node's flags are out of date.
        if (LosslessUtf8.isBinary(message.routingKey())
                && source != PublishSource.DEAD_LETTER
                && !image.isEnabled(Feature.BINARY_ROUTING_KEYS)) {
            throwIfInvalid("a routing key that is not UTF-8 needs the feature flag "
                    + Feature.BINARY_ROUTING_KEYS.flag() + ". Upgrade all nodes");
        }
    }

    private void checkSize(Message message) {
        if (source.has(Rule.SIZE)) {
            throwIfInvalid(validateSize("message size", message.body().length, services.maxMessageBytes()));
        }
    }

    /** Returns an error message if the unsigned size exceeds the maximum, or null otherwise. */
    public static @Nullable String validateSize(String label, long bytes, int maxBytes) {
        return bytes >= 0 && bytes <= maxBytes
                ? null
                : label + " " + Long.toUnsignedString(bytes) + " is larger than configured max size " + maxBytes;
    }

    private void checkProperties(Message message) {
        if (!source.has(Rule.USER_ID) && !source.has(Rule.EXPIRATION)) {
            return;
        }
        MessageProperties properties = MessageProperties.of(message);
        String claimed = properties.text(Property.USER_ID);
        String required = claimed != null && source.has(Rule.USER_ID)
                ? requireNonNull(user).permissions.requiredUserId()
                : null;
        if (required != null && !required.equals(claimed)) {
            throwIfInvalid("user_id property set to '" + claimed + "' but authenticated user was '" + required + "'");
        }
        throwIfInvalid(source.has(Rule.EXPIRATION) ? Expiration.validate(properties) : null);
    }

    private static void throwIfInvalid(@Nullable String error) {
        if (error != null) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, error);
        }
    }

    /**
     * Traces, counts and sends a message. Must be called on the publisher's executor, even if it is unroutable. The
     * publisher receives one result per destination, possibly during this call.
     */
    public void send(Publisher publisher, SequenceAssigner assigner, RoutedMessage routed, boolean isRedelivered) {
        List<QueueHandle> queues = routed.queues();
        Message message = routed.message().isWorthSharing(queues.size())
                ? routed.message().asShared()
                : routed.message();
        if (source.has(Rule.STATISTICS)) {
            requireNonNull(user).counts.recordPublish(vhost, message.exchange(), queues.size());
            if (routed.destinationCount() == 0 && !assigner.hasOtherDestination()) {
                recordUnroutable(publisher, message);
            }
        }
        // Do not trace a trace message that a shovel republishes, because that could loop forever.
        if (source.has(Rule.TRACING)
                && firehose.isEnabled()
                && !(source == PublishSource.BRIDGE && Firehose.isTrace(message))) {
            firehose.tracePublish(requireNonNull(user).trace.get(), routed);
        }
        for (int i = 0; i < queues.size(); i++) {
            QueueHandle queue = queues.get(i);
            if (isRedelivered) {
                queue.publishRedelivered(publisher, assigner.numberFor(queue, message), message);
            } else {
                queue.publish(publisher, assigner.numberFor(queue, message), message);
            }
        }
        List<ReplyAddress> replies = routed.replies();
        for (int i = 0; i < replies.size(); i++) {
            services.replies().deliver(publisher, assigner.numberFor(null, message), replies.get(i), message);
        }
    }

    private void recordUnroutable(Publisher publisher, Message message) {
        ExchangeName exchange = new ExchangeName(vhost, message.exchange());
        if (source == PublishSource.HTTP || publisher.isMandatory()) {
            services.unroutable().add(exchange, message, Unroutable.RETURNED);
        } else {
            services.recordDropped(exchange, message, publisher.isTopic(message.exchange()));
        }
    }
}
