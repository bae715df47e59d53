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
 * The subscriptions of one connection, with their queues: SUBSCRIBE, UNSUBSCRIBE, ACK, NACK and temporary reply queues. Each
 * is a consumer, under the tag that RabbitMQ gives it. Used on the connection's event loop. Bound: the limits for consumers.
 */
final class Subscriptions {

    private static final String BY_ID = "T_";
    private static final String BY_DESTINATION = "Q_";
    private static final int PREFETCH_MAX = 65_535;

    private final Session session;
    private final ConnectionContext context;
    private final StompConfig config;
    private final FrameOutput out;
    private final ChannelConsumers consumers;
    private final ChannelQueues queues;
    private final SharedQueues shared;
    private final Transactions transactions;
    private final Map<String, ActiveSubscription> byTag = new HashMap<>();

    /** The ended subscriptions in the mode {@code client}, by the numbers of their unsettled deliveries. */
    private final Map<Long, StompSubscription> ended = new HashMap<>();

    /** A queue with a generated name that has had no consumer yet, so that nothing else would ever delete it. */
    private @Nullable String unclaimed;

    private boolean isEnded;

    private record ActiveSubscription(StompSubscription subscription, String queue) {}

    Subscriptions(
            Session session,
            ConnectionContext context,
            StompConfig config,
            FrameOutput out,
            OpenChannel parts,
            SharedQueues shared,
            Transactions transactions) {
        this.session = session;
        this.context = context;
        this.config = config;
        this.out = out;
        this.consumers = parts.consumers();
        this.queues = parts.queues();
        this.shared = shared;
        this.transactions = transactions;
    }

    StompSubscription get(String tag) {
        return Objects.requireNonNull(byTag.get(tag), "a consumer without a subscription")
                .subscription();
    }

    void subscribe(Frame frame) {
        checkDurableHasId(frame);
        Destination from = Destination.of(frame, config.topicExchange());
        String tag = tag(frame);
        if (byTag.containsKey(tag)) {
            throw StompException.fatal(
                    "Duplicated subscription identifier", "A subscription identified by '" + tag + "' already exists.");
        }
        StompSubscription.AckMode mode = StompSubscription.AckMode.of(frame);
        Map<String, @Nullable Object> arguments = arguments(frame);
        Long prefetch = frame.number("prefetch-count", 0, PREFETCH_MAX);
        StompSubscription subscription = new StompSubscription(session, out, tag, frame.header("id"), from, mode);
        BiConsumer<String, Runnable> consume = (queue, then) -> {
            if (prefetch != null) {
                consumers.limitEach(prefetch.intValue()); // as in RabbitMQ, it holds for later subscriptions, too
            }
            boolean isNoAck = mode == StompSubscription.AckMode.AUTO;
            consume(subscription, new ChannelConsumers.ConsumeRequest(queue, tag, isNoAck, false, arguments), then);
        };
        if (from.isBound()) {
            subscribeToOwnQueue(from, frame, consume);
        } else {
            shared.ensure(from, frame, () -> consume.accept(from.key(), () -> session.done(frame)));
        }
    }

    private void subscribeToOwnQueue(Destination from, Frame frame, BiConsumer<String, Runnable> consume) {
        String fixed = QueueHeaders.fixedName(from, frame);
        String name = fixed == null ? context.vhost().generateName(QueueHeaders.NAME_PREFIX) : fixed;
        QueueDeclaration declaration = QueueHeaders.declaration(name, from.kind(), frame);
        Consumer<Runnable> bind = then -> queues.bind(name, from.exchange(), from.key(), Map.of(), then);
        Runnable done = () -> session.done(frame);
        session.whenChecked(() -> {
            // A subscription that is refused must not leave a queue behind.
            context.rights().bind(context.queue(name), context.exchange(from.exchange()), from.key());
            context.rights().readQueue(context.queue(name));
            queues.declare(declaration, declared -> {
                unclaimed = fixed == null ? name : null;
                if (isEnded) {
                    end();
                } else if (declaration.isAutoDelete()) {
                    // If this node died before the consumer, a bound queue would fill up for ever.
                    consume.accept(name, () -> bind.accept(done));
                } else {
                    // The RECEIPT comes before the backlog.
                    bind.accept(() -> consume.accept(name, done));
                }
            });
        });
    }

    private void consume(StompSubscription subscription, ChannelConsumers.ConsumeRequest request, Runnable then) {
        session.whenChecked(() -> {
            byTag.put(request.tag(), new ActiveSubscription(subscription, request.queue()));
            consumers.consume(request, tag -> {
                unclaimed = null;
                then.run();
            });
        });
    }

    /** The consumer refuses those of streams, so that no client relies on them. */
    private static Map<String, @Nullable Object> arguments(Frame frame) {
        Map<String, @Nullable Object> arguments = new HashMap<>();
        frame.headers().forEach((name, value) -> {
            if (name.equals("x-priority")) {
                arguments.put(name, frame.number(name, Integer.MIN_VALUE, Integer.MAX_VALUE));
            } else if (name.equals("x-stream-offset") || name.equals("x-stream-filter")) {
                arguments.put(name, value);
            }
        });
        return arguments;
    }

    /** Finds or makes the queue behind {@code reply-to:/temp-queue/T}, and subscribes to it under that id. */
    void replyQueue(String id, Consumer<String> then) {
        String tag = Frame.checkShort("'reply-to'", BY_ID + id);
        ActiveSubscription known = byTag.get(tag);
        if (known != null) {
            then.accept(known.queue());
            return;
        }
        String name = context.vhost().generateName("amq.gen");
        Destination queue = new Destination(Destination.Kind.EXISTING_QUEUE, "", name);
        queues.declare(
                new QueueDeclaration(name, true, false, true, true, Map.of()),
                declared -> consume(
                        new StompSubscription(session, out, tag, id, queue, StompSubscription.AckMode.AUTO),
                        new ChannelConsumers.ConsumeRequest(name, tag, true, false, Map.of()),
                        () -> then.accept(name)));
    }

    void unsubscribe(Frame frame) {
        checkDurableHasId(frame);
        String tag = tag(frame);
        ActiveSubscription active = byTag.get(tag);
        if (active == null) {
            String by = tag.startsWith(BY_ID) ? "id" : Frame.DESTINATION;
            throw StompException.ofFrame(
                    "No subscription found",
                    "UNSUBSCRIBE must refer to an existing subscription.\nSubscription to \"" + by + "='"
                            + frame.header(by) + "'\" not found.");
        }
        StompSubscription subscription = active.subscription();
        boolean isDeleted =
                subscription.destination().kind() == Destination.Kind.TOPIC && QueueHeaders.isDurable(frame);
        consumers.cancel(tag, () -> {
            byTag.remove(tag);
            subscription.unsettled().forEach(each -> ended.put(each, subscription));
            if (isDeleted) {
                queues.delete(active.queue(), false, false, count -> session.done(frame));
            } else {
                session.done(frame);
            }
        });
    }

    private static void checkDurableHasId(Frame frame) {
        if (QueueHeaders.isDurable(frame) && frame.header("id") == null) {
            throw StompException.ofFrame("Missing Header", "Header 'id' is required for durable subscriptions");
        }
    }

    private static String tag(Frame frame) {
        String id = frame.header("id");
        String destination = frame.header(Frame.DESTINATION);
        if (id != null && id.startsWith(Destination.TEMP_PREFIX)) {
            throw StompException.ofFrame(
                    "Invalid id", frame.command() + " 'id' may not start with " + Destination.TEMP_PREFIX);
        } else if (id == null && destination == null) {
            throw StompException.ofFrame(
                    "Missing destination or id", frame.command() + " must include a 'destination' or 'id' header");
        }
        return Frame.checkShort(
                "The consumer tag of this subscription", id == null ? BY_DESTINATION + destination : BY_ID + id);
    }

    /** ACK and NACK. */
    void settle(Frame frame) {
        String header = session.version().equals(ConnectParameters.NEWEST) ? "id" : MessageHeaders.MESSAGE_ID;
        String messageId = frame.header(header);
        if (messageId == null) {
            throw StompException.ofFrame(
                    "Missing header", '"' + frame.command() + "\" must include the \"" + header + "\" header");
        }
        // From the end, because the id of a subscription may have the separator, too.
        int beforeNumber = messageId.lastIndexOf(StompSubscription.SEPARATOR);
        int afterTag =
                messageId.lastIndexOf(StompSubscription.SEPARATOR, beforeNumber - StompSubscription.SEPARATOR.length());
        long number = afterTag < 0
                ? 0
                : parseNumber(messageId.substring(beforeNumber + StompSubscription.SEPARATOR.length()));
        if (number <= 0) {
            throw StompException.ofFrame(
                    "Invalid header", '"' + frame.command() + "\" must include a valid \"" + header + "\" header");
        }
        ActiveSubscription active = byTag.get(messageId.substring(0, afterTag));
        // After a reconnect, the same number is another message.
        if ((active == null && !consumers.isUnsettled(number))
                || !messageId.startsWith(session.id(), afterTag + StompSubscription.SEPARATOR.length())) {
            throw StompException.ofFrame(
                    "Subscription not found", "Message with id \"" + messageId + "\" has no subscription");
        }
        Settlement settlement = frame.command().equals("ACK")
                ? Settlement.ACK
                : frame.flag("requeue", config.requeuesByDefault()) ? Settlement.REQUEUE : Settlement.REJECT;
        if (transactions.isPart(frame)) {
            transactions.holdSettlement(frame, () -> settle(active, number, settlement));
        } else {
            settle(active, number, settlement);
        }
        session.done(frame);
    }

    /** As in AMQP, a delivery can still be settled after its subscription has ended. */
    private void settle(@Nullable ActiveSubscription active, long number, Settlement settlement) {
        LongConsumer one = each -> {
            ended.remove(each);
            consumers.settle(each, false, settlement);
        };
        StompSubscription owner = ended.getOrDefault(number, active == null ? null : active.subscription());
        if (owner == null) {
            one.accept(number);
        } else {
            owner.settle(number, one);
        }
    }

    private static long parseNumber(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** The connection ends, perhaps in the middle of a SUBSCRIBE. */
    void end() {
        isEnded = true;
        if (unclaimed != null) {
            context.vhost().deleteQueue(unclaimed, false, false, context.owner());
            unclaimed = null;
        }
    }
}
