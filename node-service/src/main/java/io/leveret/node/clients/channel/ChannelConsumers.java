package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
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
 * The consuming side of a channel: consumers, basic.get and settlements. Enforces the channel-wide prefetch; the queues
 * enforce the per-consumer prefetch. Used on the connection's event loop.
 *
 * <p>{@link ChannelPrefetch} limits the number of unsettled deliveries, even if the client sets no prefetch.
 */
public final class ChannelConsumers implements ConsumerSession.Host {
    private final ChannelContext channel;
    private final ConnectionContext context;
    private final ChannelCounters counters;
    private final UnackedDeliveries<DeliverySession> unacked = new UnackedDeliveries<>();
    private final ConsumerTable consumers;
    private final Map<GetKey, GetSession> gets = new HashMap<>();
    /** The sessions that have received acks in the current or the last such event loop batch. */
    private final List<DeliverySession> ackedSessions = new ArrayList<>(0);

    private final DirectReplies replies;
    /** Enforces the channel-wide prefetch, which applies to consumers but not to basic.get. */
    private final ChannelPrefetch channelPrefetch;

    private int prefetch;
    private boolean isCleanClose;
    private final ChannelTimeouts timeouts;

    /** Null until the channel is in transaction mode. */
    private @Nullable SettlementBuffer transaction;

    /** Buffers the settlements of a transactional channel until the commit. */
    interface SettlementBuffer {
        /** Buffers the client's settlement of a delivery. */
        void settle(long tag, DeliverySession session, long number, Settlement settlement);
    }

    ChannelConsumers(ChannelContext channel, ConnectionContext context, ChannelCounters counters) {
        this.channel = channel;
        this.context = context;
        this.counters = counters;
        consumers = new ConsumerTable(context);
        timeouts = new ChannelTimeouts(context, unacked);
        replies = new DirectReplies(this::deliverReply, context);
        channelPrefetch = new ChannelPrefetch(context.executor(), consumers.all());
        prefetch = context.limits().consumers().prefetch();
        channelPrefetch.setLimit(context.limits().consumers().channelPrefetch());
    }

    public DirectReplies replies() {
        return replies;
    }

    /** The parameters of basic.consume. If the tag is empty, one is generated. */
    public record ConsumeRequest(
            String queue, String tag, boolean isNoAck, boolean isExclusive, Map<String, @Nullable Object> arguments) {}

    /** The result of {@link #get}: the message, and the number of ready messages remaining. */
    public record GetResult(long tag, boolean isRedelivered, Message message, int ready) {}

    /** Sets the prefetch shared by all consumers of the channel. */
    public void setChannelPrefetch(int limit, boolean keepConsumerPrefetch) {
        channelPrefetch.setLimit(limit);
        prefetch = keepConsumerPrefetch ? prefetch : 0;
    }

    /** Sets the per-consumer prefetch for consumers created from now on. */
    public void setConsumerPrefetch(int limit) {
        prefetch = limit;
        channelPrefetch.setLimit(0); // as in RabbitMQ, the last call wins
    }

    /** Starts a consumer. {@code onOpened} receives its tag before the first delivery. */
    public void consume(ConsumeRequest request, Consumer<String> onOpened) {
        String name = request.queue();
        boolean isDirectReplyTo = name.equals(ReplyAddress.PSEUDO_QUEUE);
        if (!isDirectReplyTo) {
            context.permissions().checkReadQueue(context.queueName(name));
        }
        String tag = request.tag().isEmpty() ? context.vhost().generateName("amq.ctag") : request.tag();
        if (consumers.get(tag) != null || replies.isConsumer(tag)) {
            throw new BrokerException(BrokerException.Kind.NOT_ALLOWED, "attempt to reuse consumer tag '" + tag + "'");
        }
        if (isDirectReplyTo) {
            replies.consume(request.isNoAck(), tag, channel.writerFor(tag));
            onOpened.accept(tag);
            return;
        }

        QueueHandle cached = context.vhost().findQueue(name, context.owner());
        if (cached != null) {
            subscribe(cached, tag, request, onOpened);
        } else {
            channel.await(
                    context.vhost().openQueue(name, context.owner()),
                    queue -> channel.runAuthorized(() -> subscribe(queue, tag, request, onOpened)));
        }
    }

    private void subscribe(QueueHandle queue, String tag, ConsumeRequest request, Consumer<String> onOpened) {
        Optional<String> error =
                ConsumerArguments.validate(request.arguments(), queue.name().toString());
        if (error.isPresent()) {
            throw new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, error.get());
        }
        SubscriptionOptions options = new SubscriptionOptions(
                        channel.name() + "/" + tag,
                        tag,
                        // A channel prefetch may requeue excess deliveries, so the channel then acks for a no-ack
                        // client.
                        request.isNoAck() && channelPrefetch.limit() == 0,
                        request.isExclusive(),
                        request.isNoAck() ? 0 : prefetch,
                        false,
                        request.arguments())
                .withClientName(context.clientName());
        ConsumerSession session = new ConsumerSession(this, context, channel, queue, options, request.isNoAck());
        consumers.add(session);
        channel.await(
                queue.subscribe(session, options),
                subscription -> {
                    session.onSubscribed(subscription);
                    session.setChannelPrefetch(channelPrefetch.limit());
                    onOpened.accept(tag);
                    session.activate();
                    if (consumers.get(tag) != session) {
                        channel.onConsumerCancelled(tag); // the queue cancelled the consumer before consume-ok
                    }
                },
                failure -> {
                    consumers.remove(session);
                    if (failure instanceof SubscriptionRefusedException) {
                        String text = "queue " + queue.name() + " in exclusive use";
                        throw new BrokerException(BrokerException.Kind.ACCESS_REFUSED, text);
                    }
                    return false;
                });
    }

    /** Withholds a consumer's deliveries from the client, or releases them. A writer may call this. */
    public void setHeld(String tag, boolean isHeld) {
        ConsumerSession session = consumers.get(tag);
        if (session != null) {
            session.setHeld(isHeld);
        }
    }

    /** Drops a held consumer's deliveries of messages that have left its queue. */
    public void discardHeld(String tag, IdRangeSet ids) {
        ConsumerSession session = consumers.get(tag);
        if (session != null) {
            session.discardBuffered(ids);
        }
    }

    public @Nullable QueueHandle queueOfConsumer(String tag) {
        ConsumerSession session = consumers.get(tag);
        return session == null ? null : session.queue();
    }

    /** Requeues a delivery that its writer has not sent, without the redelivered flag. */
    public void returnUndelivered(long tag) {
        unacked.settle(tag, false, (session, number, ignored) -> {
            Subscription subscription = session.subscription();
            session.unsettledCount--;
            channelPrefetch.onSettled(1);
            if (subscription != null) {
                subscription.returnUndelivered(number);
            }
        });
    }

    /**
     * Cancels a consumer. A no-ack one first gets the deliveries that are in flight, because they cannot be requeued.
     * If they may be lost, the command fails, and {@code onCancelled} does not run.
     */
    public void cancel(String tag, Runnable onCancelled) {
        ConsumerSession session = consumers.get(tag);
        if (session == null) {
            if (replies.isConsumer(tag)) {
                replies.close();
            }
            onCancelled.run();
            return;
        }
        Subscription subscription = session.subscription();
        if (!session.options().isNoAck() || subscription == null) {
            remove(session);
            onCancelled.run();
            return;
        }
        session.cancelAtQueue();
        channel.await(
                subscription.awaitDeliveries(),
                ignored -> {
                    remove(session);
                    onCancelled.run();
                },
                failure -> {
                    remove(session);
                    return false;
                });
    }

    private void remove(ConsumerSession session) {
        consumers.remove(session);
        session.cancel();
    }

    @Override
    public void onCancelledByQueue(ConsumerSession session) {
        String tag = session.options().consumerTag();
        boolean wasRemoved = consumers.remove(session);
        if (wasRemoved && session.subscription() != null) {
            channel.onConsumerCancelled(tag);
        }
    }

    /** Fetches one message. The callback receives null if none is ready. */
    public void get(String name, boolean isNoAck, Consumer<@Nullable GetResult> callback) {
        context.permissions().checkReadQueue(context.queueName(name));
        QueueHandle cached = context.vhost().findQueue(name, context.owner());
        if (cached != null) {
            get(cached, isNoAck, callback);
        } else {
            channel.await(context.vhost().openQueue(name, context.owner()), queue -> get(queue, isNoAck, callback));
        }
    }

    private void get(QueueHandle queue, boolean isNoAck, Consumer<@Nullable GetResult> callback) {
        GetKey key = new GetKey(queue, isNoAck);
        GetSession cached = gets.get(key);
        if (cached != null) {
            get(queue, cached, callback);
            return;
        }
        GetSession session = new GetSession(
                context.executor(), this::isTransactional, queue, countsOf(queue), isNoAck, () -> gets.remove(key));
        SubscriptionOptions options = new SubscriptionOptions(
                        channel.name() + "/get" + (isNoAck ? "/no-ack" : ""), "", isNoAck, false, 0, true, Map.of())
                .withClientName(context.clientName());
        channel.await(
                queue.subscribe(session, options),
                subscription -> {
                    session.onSubscribed(subscription);
                    gets.put(key, session);
                    get(queue, session, callback);
                },
                failure -> {
                    if (failure instanceof SubscriptionRefusedException) {
                        completeEmptyGet(queue, callback); // the queue has an exclusive consumer
                        return true;
                    }
                    return false;
                });
    }

    private void get(QueueHandle queue, GetSession session, Consumer<@Nullable GetResult> callback) {
        Subscription subscription = session.subscription();
        CompletionStage<Long> result =
                subscription == null ? CompletableFuture.completedStage(-1L) : queue.get(subscription);
        channel.await(result, ready -> {
            GetSession.GetDelivery delivery = session.take();
            if (delivery == null) {
                completeEmptyGet(queue, callback);
                return;
            }
            long tag = session.isNoAck() ? unacked.skipTag() : unacked.add(session, delivery.number());
            if (session.isNoAck()) {
                session.counts.getsNoAck++;
            } else {
                session.counts.gets++;
                session.unsettledCount++;
            }
            session.counts.redelivered += delivery.isRedelivered() ? 1 : 0;
            Message message = delivery.message();
            trace(session, message, delivery.isRedelivered());
            int count = (int) Math.max(0, Math.min(Integer.MAX_VALUE, ready));
            callback.accept(new GetResult(tag, delivery.isRedelivered(), message, count));
        });
    }

    @Override
    public DeliveryCounts countsOf(QueueHandle queue) {
        return counters.countsFor(queue.name());
    }

    private void completeEmptyGet(QueueHandle queue, Consumer<@Nullable GetResult> callback) {
        countsOf(queue).emptyGets++;
        callback.accept(null);
    }

    @Override
    public void deliver(
            ConsumerSession session, long number, @Nullable MessageId id, Message message, boolean isRedelivered) {
        context.readingGate().onDelivered();
        long tag;
        if (session.isNoAck()) {
            tag = unacked.skipTag();
            session.counts.deliveredNoAck++;
            if (!session.options().isNoAck()) {
                session.settle(number, number, Settlement.ACK);
            }
        } else {
            tag = unacked.add(session, number);
            session.counts.delivered++;
            session.unsettledCount++;
        }
        session.counts.redelivered += isRedelivered ? 1 : 0;
        trace(session, message, isRedelivered);
        session.writer().write(tag, id, isRedelivered, message);
        if (!session.isNoAck()) {
            channelPrefetch.onDelivered(session);
        }
    }

    private void trace(DeliverySession session, Message message, boolean isRedelivered) {
        Firehose firehose = context.vhost().firehose();
        if (firehose.isEnabled()) {
            firehose.traceDelivery(
                    context.traceContext(channel.number()),
                    message,
                    session.queue().name().value(),
                    isRedelivered);
        }
    }

    /** Sends a direct reply to the client. */
    private void deliverReply(ChannelContext.DeliveryWriter writer, Message message) {
        counters.otherDeliveries.deliveredNoAck++;
        writer.write(unacked.skipTag(), false, message);
    }

    @Override
    public boolean isPrefetchReached() {
        return channelPrefetch.isReached();
    }

    @Override
    public void pauseForPrefetch(ConsumerSession consumer) {
        channelPrefetch.pause(consumer);
    }

    public boolean isUnsettled(long tag) {
        return unacked.contains(tag);
    }

    /** Returns the queue of a delivery, or null if it is not unsettled. */
    public @Nullable QueueHandle queueOf(long tag) {
        DeliverySession session = unacked.sourceOf(tag);
        return session == null ? null : session.queue();
    }

    public void settle(long tag, boolean isMultiple, Settlement settlement) {
        SettlementBuffer buffer = transaction;
        int count = buffer != null
                ? unacked.take(
                        tag,
                        isMultiple,
                        (settledTag, session, number) -> buffer.settle(settledTag, session, number, settlement))
                : unacked.settle(tag, isMultiple, (session, from, to) -> settleRange(session, from, to, settlement));
        if (count < 0) {
            throw new BrokerException(
                    BrokerException.Kind.PRECONDITION_FAILED, "unknown delivery tag " + Long.toUnsignedString(tag));
        }
        channelPrefetch.resumeIfBelowLimit();
    }

    @Override
    public boolean isTransactional() {
        return transaction != null;
    }

    /** Enters transaction mode, in which the given transaction buffers the client's settlements. */
    void bufferSettlements(SettlementBuffer buffer) {
        transaction = buffer;
    }

    /** Applies a committed ack, reject or requeue to a subscription's deliveries from..to (inclusive). */
    void applySettlement(DeliverySession session, long from, long to, Settlement settlement) {
        settleRange(session, from, to, settlement);
        session.flushAcks();
    }

    /** Called when a transaction commit has applied all its acks and rejections. */
    void onSettlementsApplied() {
        channelPrefetch.resumeIfBelowLimit();
    }

    /** Makes a delivery unsettled again under the same tag, for a rollback. */
    void restore(long tag, DeliverySession session, long number) {
        unacked.restore(tag, session, number);
    }

    /** Fetches the message ids of all unsettled deliveries from their queues, since transactions ack by id. */
    CompletionStage<Void> requestMessageIds() {
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        for (DeliverySession session : sessions()) {
            Subscription subscription = session.subscription();
            if (subscription != null) {
                requests.add(subscription.requestMessageIds().toCompletableFuture());
            }
        }
        return CompletableFuture.allOf(requests.toArray(new CompletableFuture<?>[0]));
    }

    /** Returns all subscriptions of the channel, including cancelled ones that still have unsettled deliveries. */
    private Set<DeliverySession> sessions() {
        Set<DeliverySession> sessions = new LinkedHashSet<>(consumers.all());
        sessions.addAll(gets.values());
        sessions.addAll(unacked.oldestBySource().keySet());
        return sessions;
    }

    private void settleRange(DeliverySession session, long from, long to, Settlement settlement) {
        if (session instanceof ConsumerSession) {
            channelPrefetch.onSettled((int) (to - from + 1));
        }
        if (settlement == Settlement.ACK) {
            session.counts.acked += to - from + 1;
            if (!session.isFlushScheduled()) {
                forgetFlushedSessions();
                ackedSessions.add(session);
            }
        }
        session.settle(from, to, settlement);
        session.unsettledCount -= to - from + 1;
        if (session instanceof ConsumerSession consumer) {
            consumer.closeIfFinished();
        }
    }

    /** Sends the coalesced acks for these queues, so that a publish does not find the key of an acked message. */
    void flushAcks(List<QueueHandle> queues) {
        forgetFlushedSessions();
        for (int i = 0; i < ackedSessions.size(); i++) {
            if (queues.contains(ackedSessions.get(i).queue())) {
                ackedSessions.get(i).flushAcks();
            }
        }
    }

    private void forgetFlushedSessions() {
        if (!ackedSessions.isEmpty() && !ackedSessions.get(0).isFlushScheduled()) {
            ackedSessions.clear();
        }
    }

    /** Requeues all unsettled deliveries. */
    public void recover() {
        unacked.settleAll((session, from, to) -> settleRange(session, from, to, Settlement.RETURN));
        channelPrefetch.resumeIfBelowLimit();
    }

    /** Called when the socket becomes writable again. */
    public void onWritable() {
        if (!consumers.all().isEmpty()) {
            new ArrayList<>(consumers.all()).forEach(ConsumerSession::onWritable);
        }
    }

    /** Records that the client has asked to close the channel or its connection. */
    public void markCleanClose() {
        isCleanClose = true;
    }

    /** Closes all subscriptions of the channel, which makes the queues requeue their unsettled deliveries. */
    public void close() {
        replies.close();
        Set<DeliverySession> sessions = sessions();
        unacked.settleAll((session, from, to) -> {});
        consumers.clear();
        gets.clear();
        channelPrefetch.close();
        sessions.forEach(session -> session.close(!isCleanClose
                || context.vhost().countsCleanClose(session.queue().name())));
    }

    /**
     * Returns the error that must close the channel if a delivery has timed out, after returning all deliveries. See
     * {@link ChannelTimeouts#checkForTimeout}.
     */
    public @Nullable BrokerException checkForTimeout(long defaultTimeoutMillis) {
        BrokerException error = timeouts.checkForTimeout(channel.number(), defaultTimeoutMillis);
        if (error != null) {
            new ArrayList<>(consumers.all()).forEach(ConsumerSession::cancelAtQueue);
            unacked.settleAll((session, from, to) -> settleRange(session, from, to, Settlement.RETURN));
        }
        return error;
    }

    int unackedCount() {
        return unacked.size();
    }

    int prefetch() {
        return prefetch;
    }

    int globalPrefetch() {
        return channelPrefetch.limit();
    }

    List<ChannelStatistics.Consumer> statistics(long defaultTimeoutMillis) {
        List<ChannelStatistics.Consumer> list = new ArrayList<>();
        Consumer<ConsumerSession> addToList = session -> {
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
                            .orElse(defaultTimeoutMillis)));
        };
        consumers.all().forEach(addToList);
        return list;
    }

    /** Identifies a basic.get subscription. There is one per queue and acknowledgement mode. */
    private record GetKey(QueueHandle queue, boolean isNoAck) {}
}
