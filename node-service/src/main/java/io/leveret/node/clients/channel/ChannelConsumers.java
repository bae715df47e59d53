package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.broker.queue.SubscriptionRefusedException;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.Firehose;
import io.leveret.node.broker.vhost.ReplyAddress;
import io.leveret.node.clients.ChannelCounters;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.DeliveryCounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of a channel: consumers, basic.get, and the settling of deliveries. Enforces the prefetch of the
 * channel; queues enforce the prefetch of single consumers. Used on the connection's event loop.
 *
 * <p>Bound: {@link ChannelPrefetch} limits unsettled deliveries, also when the client sets no prefetch for the channel.
 */
public final class ChannelConsumers implements ConsumerSession.Host {
    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelCounters counters;
    private final UnackedDeliveries<DeliverySession> unacked = new UnackedDeliveries<>();
    private final ConsumerTable consumers;
    private final Map<GetKey, GetSession> gets = new HashMap<>();
    private final DirectReplies replies;
    /** Counts the deliveries to consumers, not those of basic.get. */
    private final ChannelPrefetch all;

    private int prefetch;
    private final ChannelTimeouts timeouts;

    /** Null until the channel is in transaction mode. */
    private @Nullable SettlementBuffer transaction;

    /** Holds the settlements of a channel in transaction mode until the commit. */
    interface SettlementBuffer {
        /** The client has settled the delivery with this tag and number. */
        void settle(long tag, DeliverySession session, long number, Settlement settlement);
    }

    ChannelConsumers(ChannelContext channel, ConnectionContext context, ChannelCounters counters) {
        this.channel = channel;
        this.context = context;
        this.counters = counters;
        consumers = new ConsumerTable(context);
        timeouts = new ChannelTimeouts(context, unacked);
        replies = new DirectReplies(this::deliverReply, context);
        all = new ChannelPrefetch(context.executor(), consumers.all());
        prefetch = context.limits().consumers().prefetch();
        all.setLimit(context.limits().consumers().channelPrefetch());
    }

    /** Direct reply-to on this channel. */
    public DirectReplies replies() {
        return replies;
    }

    /** A consumer as the client asks for it. An empty tag is generated. */
    public record ConsumeRequest(
            String queue, String tag, boolean isNoAck, boolean isExclusive, Map<String, @Nullable Object> arguments) {}

    /** The message of one {@link #get}, and how many are ready behind it. */
    public record GetResult(long tag, boolean isRedelivered, Message message, int ready) {}

    /** Sets the prefetch of all consumers together. */
    public void limitChannel(int deliveries, boolean keepsPrefetchOfEach) {
        all.setLimit(deliveries);
        prefetch = keepsPrefetchOfEach ? prefetch : 0;
    }

    /** Sets the prefetch of each later consumer. */
    public void limitEach(int deliveries) {
        prefetch = deliveries;
        all.setLimit(0); // as in RabbitMQ: the later call counts
    }

    /** @param opened gets the tag, before the first delivery */
    public void consume(ConsumeRequest request, Consumer<String> opened) {
        String name = request.queue();
        boolean isReplies = name.equals(ReplyAddress.NAME);
        if (!isReplies) {
            context.rights().readQueue(context.queue(name));
        }
        String tag = request.tag().isEmpty() ? context.vhost().generateName("amq.ctag") : request.tag();
        if (consumers.get(tag) != null || replies.isConsumer(tag)) {
            throw new BrokerException(BrokerException.Kind.NOT_ALLOWED, "attempt to reuse consumer tag '" + tag + "'");
        }
        if (isReplies) {
            replies.consume(request.isNoAck(), tag, channel.writerFor(tag));
            opened.accept(tag);
            return;
        }

        QueueHandle known = context.vhost().findQueue(name, context.owner());
        if (known != null) {
            subscribe(known, tag, request, opened);
        } else {
            channel.await(
                    context.vhost().openQueue(name, context.owner()),
                    queue -> channel.whenChecked(() -> subscribe(queue, tag, request, opened)));
        }
    }

    private void subscribe(QueueHandle queue, String tag, ConsumeRequest request, Consumer<String> opened) {
        Optional<String> fault =
                ConsumerArguments.fault(request.arguments(), queue.name().toString());
        if (fault.isPresent()) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, fault.get());
        }
        SubscriptionOptions options = new SubscriptionOptions(
                channel.name() + "/" + tag,
                tag,
                // What the channel's prefetch has no room for returns to the queue, so the channel acks in place of the
                // client.
                request.isNoAck() && all.limit() == 0,
                request.isExclusive(),
                request.isNoAck() ? 0 : prefetch,
                false,
                request.arguments());
        ConsumerSession session = new ConsumerSession(this, context, channel, queue, options, request.isNoAck());
        consumers.add(session);
        channel.await(
                queue.subscribe(session, options),
                subscription -> {
                    session.opened(subscription);
                    session.limit(all.limit());
                    opened.accept(tag);
                    session.activate();
                    if (consumers.get(tag) != session) {
                        channel.cancelled(tag); // the queue ended the consumer before consume-ok
                    }
                },
                refusal -> {
                    consumers.remove(session);
                    if (refusal instanceof SubscriptionRefusedException) {
                        String text = "queue " + queue.name() + " in exclusive use";
                        throw new BrokerException(BrokerException.Kind.ACCESS_REFUSED, text);
                    }
                    return false;
                });
    }

    public void cancel(String tag, Runnable done) {
        ConsumerSession session = consumers.get(tag);
        if (session == null || !consumers.remove(session)) {
            if (replies.isConsumer(tag)) {
                replies.close();
            }
            done.run();
        } else if (session.options().isNoAck()) {
            // The queue counts the deliveries on their way as settled, so the client must get them before cancel-ok.
            // The answer to counts() arrives after them.
            session.cancelAtQueue();
            Consumer<@Nullable Object> finish = nothing -> {
                session.cancel();
                done.run();
            };
            channel.await(session.queue().counts(), finish::accept, thrown -> {
                finish.accept(null);
                return true;
            });
        } else {
            session.cancel();
            done.run();
        }
    }

    @Override
    public void cancelledByQueue(ConsumerSession session) {
        String tag = session.options().consumerTag();
        boolean wasKnown = consumers.remove(session);
        if (wasKnown && session.subscription() != null) {
            channel.cancelled(tag);
        }
    }

    /** @param then gets null when no message is ready */
    public void get(String name, boolean isNoAck, Consumer<@Nullable GetResult> then) {
        context.rights().readQueue(context.queue(name));
        QueueHandle known = context.vhost().findQueue(name, context.owner());
        if (known != null) {
            get(known, isNoAck, then);
        } else {
            channel.await(context.vhost().openQueue(name, context.owner()), queue -> get(queue, isNoAck, then));
        }
    }

    private void get(QueueHandle queue, boolean isNoAck, Consumer<@Nullable GetResult> then) {
        GetKey key = new GetKey(queue, isNoAck);
        GetSession known = gets.get(key);
        if (known != null) {
            get(queue, known, then);
            return;
        }
        GetSession session = new GetSession(
                context.executor(), this::isTransactional, queue, countsOf(queue), isNoAck, () -> gets.remove(key));
        SubscriptionOptions options = new SubscriptionOptions(
                channel.name() + "/get" + (isNoAck ? "/no-ack" : ""), "", isNoAck, false, 0, true, Map.of());
        channel.await(
                queue.subscribe(session, options),
                subscription -> {
                    session.opened(subscription);
                    gets.put(key, session);
                    get(queue, session, then);
                },
                refusal -> {
                    if (refusal instanceof SubscriptionRefusedException) {
                        getEmpty(queue, then); // another consumer is exclusive
                        return true;
                    }
                    return false;
                });
    }

    private void get(QueueHandle queue, GetSession session, Consumer<@Nullable GetResult> then) {
        Subscription subscription = session.subscription();
        CompletionStage<Long> left =
                subscription == null ? CompletableFuture.completedStage(-1L) : queue.get(subscription);
        channel.await(left, ready -> {
            GetSession.GetDelivery got = session.take();
            if (got == null) {
                getEmpty(queue, then);
                return;
            }
            long tag = session.isNoAck() ? unacked.skip() : unacked.add(session, got.number());
            if (session.isNoAck()) {
                session.counts.gotNoAck++;
            } else {
                session.counts.got++;
            }
            session.counts.redelivered += got.isRedelivered() ? 1 : 0;
            Message message = got.message();
            trace(session, message, got.isRedelivered());
            int count = (int) Math.max(0, Math.min(Integer.MAX_VALUE, ready));
            then.accept(new GetResult(tag, got.isRedelivered(), message, count));
        });
    }

    @Override
    public DeliveryCounts countsOf(QueueHandle queue) {
        return counters.of(queue.name());
    }

    private void getEmpty(QueueHandle queue, Consumer<@Nullable GetResult> then) {
        countsOf(queue).gotEmpty++;
        then.accept(null);
    }

    @Override
    public void deliver(ConsumerSession session, long number, Message message, boolean isRedelivered) {
        long tag;
        if (session.isNoAck()) {
            tag = unacked.skip();
            session.counts.deliveredNoAck++;
            if (!session.options().isNoAck()) {
                session.settle(number, number, Settlement.ACK);
            }
        } else {
            tag = unacked.add(session, number);
            session.counts.delivered++;
        }
        session.counts.redelivered += isRedelivered ? 1 : 0;
        trace(session, message, isRedelivered);
        session.writer().write(tag, isRedelivered, message);
        if (!session.isNoAck()) {
            all.delivered(session);
        }
    }

    private void trace(DeliverySession session, Message message, boolean isRedelivered) {
        Firehose firehose = context.vhost().firehose();
        if (firehose.isOn()) {
            firehose.delivered(
                    context.tap(channel.number()),
                    message,
                    session.queue().name().value(),
                    isRedelivered);
        }
    }

    /** Sends the answer to a request to the client. */
    private void deliverReply(ChannelContext.DeliveryWriter writer, Message message) {
        counters.otherDeliveries.deliveredNoAck++;
        writer.write(unacked.skip(), false, message);
    }

    @Override
    public boolean isPrefetchReached() {
        return all.isReached();
    }

    @Override
    public void pauseForPrefetch(ConsumerSession waiting) {
        all.pause(waiting);
    }

    public boolean isUnsettled(long tag) {
        return unacked.contains(tag);
    }

    public void settle(long tag, boolean isMultiple, Settlement settlement) {
        SettlementBuffer held = transaction;
        int count = held != null
                ? unacked.take(
                        tag, isMultiple, (each, session, number) -> held.settle(each, session, number, settlement))
                : unacked.settle(tag, isMultiple, (session, from, to) -> settleRange(session, from, to, settlement));
        if (count < 0) {
            throw new BrokerException(
                    BrokerException.Kind.PRECONDITION_FAILED, "unknown delivery tag " + Long.toUnsignedString(tag));
        }
        all.resumeIfRoom();
    }

    @Override
    public boolean isTransactional() {
        return transaction != null;
    }

    /** The channel enters transaction mode: from now on the transaction holds what the client settles. */
    void holdSettlements(SettlementBuffer by) {
        transaction = by;
    }

    /** A commit settles deliveries from..to of a session, inclusive. */
    void apply(DeliverySession session, long from, long to, Settlement settlement) {
        settleRange(session, from, to, settlement);
        session.flushAcks();
    }

    /** A commit has settled all that it held. */
    void applied() {
        all.resumeIfRoom();
    }

    /** A rollback: the delivery is unsettled again, under the same tag. */
    void restore(long tag, DeliverySession session, long number) {
        unacked.restore(tag, session, number);
    }

    /** Completes when the ids of all unsettled deliveries are known: a commit settles messages by their ids. */
    CompletionStage<Void> identify() {
        List<CompletableFuture<Void>> known = new ArrayList<>();
        for (DeliverySession each : sessions()) {
            Subscription subscription = each.subscription();
            if (subscription != null) {
                known.add(subscription.identify().toCompletableFuture());
            }
        }
        return CompletableFuture.allOf(known.toArray(new CompletableFuture<?>[0]));
    }

    /** All sessions, with those of cancelled consumers that still have unsettled deliveries. */
    private Set<DeliverySession> sessions() {
        Set<DeliverySession> sessions = new LinkedHashSet<>(consumers.all());
        sessions.addAll(gets.values());
        sessions.addAll(unacked.oldestBySource().keySet());
        return sessions;
    }

    private void settleRange(DeliverySession session, long from, long to, Settlement settlement) {
        if (session instanceof ConsumerSession) {
            all.settled((int) (to - from + 1));
        }
        if (settlement == Settlement.ACK) {
            session.counts.acked += to - from + 1;
        }
        session.settle(from, to, settlement);
    }

    /** Requeues all unsettled deliveries. */
    public void recover() {
        unacked.settleAll((session, from, to) -> settleRange(session, from, to, Settlement.REQUEUE));
        all.resumeIfRoom();
    }

    /** The socket accepts more bytes again. */
    public void writable() {
        if (!consumers.all().isEmpty()) {
            new ArrayList<>(consumers.all()).forEach(ConsumerSession::writable);
        }
    }

    /** The channel closes: the queues requeue its unsettled deliveries. */
    void close() {
        replies.close();
        Set<DeliverySession> sessions = sessions();
        unacked.settleAll((session, from, to) -> {});
        consumers.clear();
        gets.clear();
        all.close();
        sessions.forEach(DeliverySession::close);
    }

    public ChannelTimeouts timeouts() {
        return timeouts;
    }

    int unacked() {
        return unacked.size();
    }

    int prefetch() {
        return prefetch;
    }

    int globalPrefetch() {
        return all.limit();
    }

    List<ChannelStatistics.Consumer> statistics(long usualTimeoutMillis) {
        List<ChannelStatistics.Consumer> list = new ArrayList<>();
        Consumer<ConsumerSession> add = session -> {
            SubscriptionOptions options = session.options();
            list.add(new ChannelStatistics.Consumer(
                    options.consumerId(),
                    options.consumerTag(),
                    session.queue().name(),
                    session.isNoAck(),
                    options.isExclusive(),
                    options.prefetch(),
                    options.arguments(),
                    context.vhost()
                            .consumerTimeoutMillis(session.queue().name())
                            .orElse(usualTimeoutMillis)));
        };
        consumers.all().forEach(add);
        return list;
    }

    /** One subscription for basic.get: there is one for each queue and acknowledgement mode. */
    private record GetKey(QueueHandle queue, boolean isNoAck) {}
}
