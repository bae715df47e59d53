package io.leveret.node.stomp;

import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelConsumers;
import io.leveret.node.clients.channel.ChannelQueues;
import io.leveret.node.clients.channel.OpenChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages one connection's subscriptions, their queues and its temporary reply queues. Each subscription is a consumer,
 * with the same tag as in RabbitMQ. Used on the connection's event loop. The consumer limits cap their number.
 */
final class Subscriptions {

    private static final String ID_TAG_PREFIX = "T_";
    private static final String DESTINATION_TAG_PREFIX = "Q_";
    private static final int MAX_PREFETCH = 65_535;

    private final Session session;
    private final ConnectionContext context;
    private final StompConfig config;
    private final FrameOutput out;
    private final ChannelConsumers consumers;
    private final ChannelQueues queues;
    private final SharedQueues sharedQueues;
    private final Transactions transactions;
    private final Map<String, ActiveSubscription> byTag = new HashMap<>();

    /** Maps unacknowledged delivery tags to their cancelled subscription, for cumulative ACKs after UNSUBSCRIBE. */
    private final Map<Long, StompSubscription> cancelled = new HashMap<>();

    /** A generated queue that has no consumer yet. Deleted on close, because auto-delete would never trigger. */
    private @Nullable String unconsumedQueue;

    private boolean isClosed;

    private record ActiveSubscription(StompSubscription subscription, String queue) {}

    Subscriptions(
            Session session,
            ConnectionContext context,
            StompConfig config,
            FrameOutput out,
            OpenChannel channel,
            SharedQueues sharedQueues,
            Transactions transactions) {
        this.session = session;
        this.context = context;
        this.config = config;
        this.out = out;
        this.consumers = channel.consumers();
        this.queues = channel.queues();
        this.sharedQueues = sharedQueues;
        this.transactions = transactions;
    }

    StompSubscription get(String tag) {
        return Objects.requireNonNull(byTag.get(tag), "the consumer has no subscription")
                .subscription();
    }

    void subscribe(Frame frame) {
        checkDurableHasId(frame);
        Destination source = Destination.of(frame, config.topicExchange());
        String tag = consumerTag(frame);
        if (byTag.containsKey(tag)) {
            throw StompException.fatal(
                    "Duplicated subscription identifier", "A subscription identified by '" + tag + "' already exists.");
        }
        StompSubscription.AckMode mode = StompSubscription.AckMode.of(frame);
        Map<String, @Nullable Object> arguments = consumerArguments(frame);
        Long prefetch = frame.longHeader("prefetch-count", 0, MAX_PREFETCH);
        StompSubscription subscription = new StompSubscription(session, out, tag, frame.header("id"), source, mode);
        BiConsumer<String, Runnable> consume = (queue, next) -> {
            if (prefetch != null) {
                consumers.setConsumerPrefetch(
                        prefetch.intValue()); // as in RabbitMQ, this also applies to later subscriptions
            }
            boolean isNoAck = mode == StompSubscription.AckMode.AUTO;
            consume(subscription, new ChannelConsumers.ConsumeRequest(queue, tag, isNoAck, false, arguments), next);
        };
        if (source.needsDedicatedQueue()) {
            subscribeToDedicatedQueue(source, frame, tag, consume);
        } else {
            sharedQueues.ensureDeclared(
                    source, frame, () -> consume.accept(source.key(), () -> session.completeFrame(frame)));
        }
    }

    private void subscribeToDedicatedQueue(
            Destination source, Frame frame, String tag, BiConsumer<String, Runnable> consume) {
        String fixedName = QueueHeaders.fixedName(source, frame);
        String name = fixedName == null ? context.vhost().generateName(QueueHeaders.NAME_PREFIX) : fixedName;
        QueueDeclaration declaration = QueueHeaders.declaration(name, source.kind(), frame);
        Consumer<Runnable> bind = next -> queues.bind(name, source.exchange(), source.key(), Map.of(), next);
        Runnable onDone = () -> session.completeFrame(frame);
        session.runAuthorized(() -> {
            // Check permissions first, so that a refused subscription does not leave a queue behind.
            context.permissions()
                    .checkBind(context.queueName(name), context.exchangeName(source.exchange()), source.key());
            context.permissions().checkReadQueue(context.queueName(name));
            queues.declare(declaration, declared -> {
                unconsumedQueue = fixedName == null ? name : null;
                if (isClosed) {
                    close();
                } else if (declaration.isAutoDelete()) {
                    // Consume before binding, or a crash in between would leave a queue that grows forever.
                    consume.accept(name, () -> {
                        consumers.setHeld(tag, true); // until the RECEIPT is sent
                        bind.accept(() -> {
                            onDone.run();
                            consumers.setHeld(tag, false);
                        });
                    });
                } else {
                    // Bind before consuming, so that the RECEIPT is sent before the queue's existing messages.
                    bind.accept(() -> consume.accept(name, onDone));
                }
            });
        });
    }

    private void consume(StompSubscription subscription, ChannelConsumers.ConsumeRequest request, Runnable next) {
        session.runAuthorized(() -> {
            byTag.put(request.tag(), new ActiveSubscription(subscription, request.queue()));
            consumers.consume(request, tag -> {
                unconsumedQueue = null;
                next.run();
            });
        });
    }

    /** Builds the consumer arguments. Passes on x-stream-* headers, so that they cause an error, as unsupported. */
    private static Map<String, @Nullable Object> consumerArguments(Frame frame) {
        Map<String, @Nullable Object> arguments = new HashMap<>();
        frame.headers().forEach((name, value) -> {
            if (name.equals("x-priority")) {
                arguments.put(name, frame.longHeader(name, Integer.MIN_VALUE, Integer.MAX_VALUE));
            } else if (name.equals("x-stream-offset") || name.equals("x-stream-filter")) {
                arguments.put(name, value);
            }
        });
        return arguments;
    }

    /** Finds or creates the queue for {@code reply-to:/temp-queue/T}, and subscribes to it under that id. */
    void ensureReplyQueue(String id, Consumer<String> next) {
        String tag = Frame.requireShortString("'reply-to'", ID_TAG_PREFIX + id);
        ActiveSubscription existing = byTag.get(tag);
        if (existing != null) {
            next.accept(existing.queue());
            return;
        }
        String name = context.vhost().generateName("amq.gen");
        Destination queue = new Destination(Destination.Kind.EXISTING_QUEUE, "", name);
        queues.declare(
                new QueueDeclaration(name, true, false, true, true, Map.of()),
                declared -> consume(
                        new StompSubscription(session, out, tag, id, queue, StompSubscription.AckMode.AUTO),
                        new ChannelConsumers.ConsumeRequest(name, tag, true, false, Map.of()),
                        () -> next.accept(name)));
    }

    void unsubscribe(Frame frame) {
        checkDurableHasId(frame);
        String tag = consumerTag(frame);
        ActiveSubscription active = byTag.get(tag);
        if (active == null) {
            throw StompException.nonFatal(
                    "No subscription found",
                    "UNSUBSCRIBE must refer to an existing subscription.\nSubscription to " + describe(tag)
                            + " not found.\n");
        }
        StompSubscription subscription = active.subscription();
        boolean shouldDelete =
                subscription.destination().kind() == Destination.Kind.TOPIC && QueueHeaders.isDurable(frame);
        consumers.cancel(tag, () -> {
            byTag.remove(tag);
            subscription.unsettled().forEach(deliveryTag -> cancelled.put(deliveryTag, subscription));
            if (shouldDelete) {
                queues.delete(active.queue(), false, false, count -> session.completeFrame(frame));
            } else {
                session.completeFrame(frame);
            }
        });
    }

    /** Creates the error for a subscription that its queue has cancelled. */
    static StompException cancelledError(String tag) {
        return StompException.fatal(
                        "Server cancelled subscription",
                        "The server has canceled a subscription.\nNo more messages will be delivered for "
                                + describe(tag) + ".\n")
                .withHeader(MessageHeaders.SUBSCRIPTION, idOrDestination(tag))
                .withReason("its queue was deleted, or has no leader");
    }

    private static String describe(String tag) {
        return '"' + (tag.startsWith(ID_TAG_PREFIX) ? "id" : Frame.DESTINATION) + "='" + idOrDestination(tag) + "'\"";
    }

    private static String idOrDestination(String tag) {
        return tag.substring((tag.startsWith(ID_TAG_PREFIX) ? ID_TAG_PREFIX : DESTINATION_TAG_PREFIX).length());
    }

    private static void checkDurableHasId(Frame frame) {
        if (QueueHeaders.isDurable(frame) && frame.header("id") == null) {
            throw StompException.nonFatal("Missing Header", "Header 'id' is required for durable subscriptions");
        }
    }

    private static String consumerTag(Frame frame) {
        String id = frame.header("id");
        String destination = frame.header(Frame.DESTINATION);
        if (id != null && id.startsWith(Destination.TEMP_PREFIX)) {
            throw StompException.nonFatal(
                    "Invalid id", frame.command() + " 'id' may not start with " + Destination.TEMP_PREFIX + "\n");
        } else if (id == null && destination == null) {
            throw StompException.nonFatal(
                    "Missing destination or id", frame.command() + " must include a 'destination' or 'id' header");
        }
        return Frame.requireShortString(
                "The consumer tag of this subscription",
                id == null ? DESTINATION_TAG_PREFIX + destination : ID_TAG_PREFIX + id);
    }

    /** Handles ACK and NACK. */
    void settle(Frame frame) {
        String header = session.version().equals(ConnectParameters.NEWEST_VERSION) ? "id" : MessageHeaders.MESSAGE_ID;
        String messageId = frame.header(header);
        if (messageId == null) {
            throw StompException.nonFatal(
                    "Missing header", '"' + frame.command() + "\" must include the \"" + header + "\" header\n");
        }
        // Search from the end, because the subscription id may also contain the separator.
        int separator = messageId.lastIndexOf(StompSubscription.SEPARATOR);
        int tagEnd =
                messageId.lastIndexOf(StompSubscription.SEPARATOR, separator - StompSubscription.SEPARATOR.length());
        long deliveryTag =
                tagEnd < 0 ? 0 : parseNumber(messageId.substring(separator + StompSubscription.SEPARATOR.length()));
        if (deliveryTag <= 0) {
            throw StompException.nonFatal(
                    "Invalid header", '"' + frame.command() + "\" must include a valid \"" + header + "\" header\n");
        }
        ActiveSubscription active = byTag.get(messageId.substring(0, tagEnd));
        // Check the session id, because after a reconnect the same delivery tag refers to another message.
        if ((active == null && !consumers.isUnsettled(deliveryTag))
                || !messageId.startsWith(session.id(), tagEnd + StompSubscription.SEPARATOR.length())) {
            throw StompException.nonFatal(
                    "Subscription not found", "Message with id \"" + messageId + "\" has no subscription");
        }
        Settlement settlement = frame.command().equals("ACK")
                ? Settlement.ACK
                : frame.booleanHeader("requeue", config.requeuesByDefault()) ? Settlement.RETURN : Settlement.REJECT;
        if (transactions.isTransactional(frame)) {
            transactions.holdSettlement(
                    frame,
                    settlement.isRequeue() ? null : consumers.queueOf(deliveryTag),
                    () -> settle(active, deliveryTag, settlement));
        } else {
            settle(active, deliveryTag, settlement);
        }
        session.completeFrame(frame);
    }

    /** As in AMQP, a delivery can still be settled after its subscription was cancelled. */
    private void settle(@Nullable ActiveSubscription active, long deliveryTag, Settlement settlement) {
        LongConsumer settleOne = tag -> {
            cancelled.remove(tag);
            consumers.settle(tag, false, settlement);
        };
        StompSubscription owner = cancelled.getOrDefault(deliveryTag, active == null ? null : active.subscription());
        if (owner == null) {
            settleOne.accept(deliveryTag);
        } else {
            owner.settle(deliveryTag, settleOne);
        }
    }

    private static long parseNumber(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Called when the connection closes, possibly in the middle of a SUBSCRIBE. */
    void close() {
        isClosed = true;
        if (unconsumedQueue != null) {
            context.vhost().deleteQueue(unconsumedQueue, false, false, context.owner());
            unconsumedQueue = null;
        }
    }
}
