package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.DeliveryCounts;
import io.leveret.node.clients.SendBuffer;
import java.util.ArrayDeque;

/**
 * One consumer. Used on the connection's event loop. Its states:
 *
 * <p><em>Opening</em>: the queue has not accepted the consumer yet, or the client has not got consume-ok, which must
 * come first; deliveries are held back. <em>Active</em>: deliveries go to the client. <em>Cancelled</em>: deliveries
 * return to the queue. <em>Closed</em>: the channel has ended; deliveries are ignored, because the queue has requeued
 * them.
 *
 * <p>The consumer is writable while it opens. Otherwise a queue would take it for busy just after consume-ok, and would
 * expire a message with a TTL of 0 instead of delivering it. The queue's limit for deliveries on their way bounds what
 * is held back.
 */
final class ConsumerSession extends DeliverySession {
    private final Host host;
    private final ConnectionContext context;
    private final int channelNumber;
    private final SendBuffer sendBuffer;
    private final QueueHandle queue;
    private final SubscriptionOptions options;
    private final boolean isNoAck;
    private final ChannelContext.DeliveryWriter writer;
    private final ArrayDeque<BufferedDelivery> bufferedDeliveries = new ArrayDeque<>();
    /** The deliveries that {@link ChannelPrefetch} counts against the share of this consumer. */
    long servedCount;

    private int channelPrefetch;
    private boolean isCancelled;
    private boolean isCancelledAtQueue;
    private boolean isPaused;
    private boolean isActive;
    /** The event of its creation was published, and that of its end was not. */
    private boolean isCreatedEventSent;
    /** The queue has found this consumer not writable, and waits for {@link Subscription#resume}. */
    private volatile boolean needsResume;

    /** The channel's consumers, of which this is one. */
    interface Host {
        /** Whether the channel is in transaction mode. */
        boolean isTransactional();

        /** What the channel has taken from this queue. */
        DeliveryCounts countsOf(QueueHandle queue);

        /** Whether the client has as many unsettled deliveries as the channel's prefetch allows. */
        boolean isPrefetchReached();

        /** Pauses every consumer of the channel until the client settles deliveries. This one then needs a turn. */
        void pauseForPrefetch(ConsumerSession consumer);

        /** Sends one delivery to the client. */
        void deliver(ConsumerSession session, long number, Message message, boolean isRedelivered);

        /** The queue has ended this consumer. */
        void onCancelledByQueue(ConsumerSession session);
    }

    /**
     * @param options what the queue knows
     * @param isNoAck whether the client does not acknowledge. Then the channel may do so, see {@code options}
     */
    ConsumerSession(
            Host host,
            ConnectionContext context,
            ChannelContext channelContext,
            QueueHandle queue,
            SubscriptionOptions options,
            boolean isNoAck) {
        super(context.executor(), host::isTransactional, host.countsOf(queue));
        this.host = host;
        this.context = context;
        this.channelNumber = channelContext.number();
        this.sendBuffer = context.sendBuffer();
        this.queue = queue;
        this.options = options;
        this.isNoAck = isNoAck;
        this.writer = channelContext.writerFor(options.consumerTag());
    }

    @Override
    QueueHandle queue() {
        return queue;
    }

    SubscriptionOptions options() {
        return options;
    }

    boolean isNoAck() {
        return isNoAck;
    }

    ChannelContext.DeliveryWriter writer() {
        return writer;
    }

    @Override
    public boolean isWritable() {
        if (sendBuffer.isWritable()) {
            return true;
        }
        // The socket may become writable just here. Asking again after the mark is set makes sure that it is noticed.
        needsResume = true;
        return sendBuffer.isWritable();
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        Subscription subscription = subscription();
        if (isClosed()) {
            return;
        } else if (!isActive || subscription == null) {
            bufferedDeliveries.add(new BufferedDelivery(number, message, isRedelivered));
        } else if (isCancelled) {
            subscription.returnUndelivered(number);
        } else if (!options.isNoAck() && host.isPrefetchReached()) {
            // A consumer that came after the others were paused must be paused, too. Otherwise the queue would at once
            // deliver the message to it again.
            pause();
            host.pauseForPrefetch(this);
            subscription.returnUndelivered(number);
        } else {
            host.deliver(this, number, message, isRedelivered);
        }
    }

    @Override
    public void onCancelled(CancelReason reason) {
        if (!isClosed() && !isCancelled) {
            isCancelled = true;
            publishDeletedEvent();
            host.onCancelledByQueue(this);
        }
    }

    /** Consume-ok was sent: deliveries may follow. */
    void activate() {
        isActive = true;
        isCreatedEventSent = true;
        context.events().onConsumerCreated(context, channelNumber, queue.name(), options, isNoAck);
        if (isCancelled || isClosed()) {
            publishDeletedEvent();
        }
        for (BufferedDelivery delivery = bufferedDeliveries.poll();
                delivery != null;
                delivery = bufferedDeliveries.poll()) {
            deliver(delivery.number, delivery.message, delivery.isRedelivered);
        }
        onWritable();
    }

    private void publishDeletedEvent() {
        if (isCreatedEventSent) {
            isCreatedEventSent = false;
            context.events().onConsumerDeleted(context, channelNumber, queue.name(), options.consumerTag());
        }
    }

    @Override
    void close() {
        publishDeletedEvent();
        super.close();
    }

    /** The socket accepts more bytes again. */
    void onWritable() {
        Subscription subscription = subscription();
        if (needsResume && isActive && subscription != null && !isClosed() && !isCancelled) {
            needsResume = false;
            if (!isPaused) {
                subscription.resume();
            }
        }
    }

    /** Tells the queue the channel's prefetch, which no single consumer can exceed. 0: there is none. */
    void setChannelPrefetch(int deliveries) {
        Subscription subscription = subscription();
        if (subscription != null && !isNoAck && deliveries != channelPrefetch) {
            channelPrefetch = deliveries;
            subscription.setMaxUnsettled(deliveries);
        }
    }

    /** The channel's prefetch is used up. */
    void pause() {
        Subscription subscription = subscription();
        if (!isPaused && subscription != null && !isCancelled) {
            isPaused = true;
            subscription.pause();
        }
    }

    /** The channel's prefetch allows more deliveries again. */
    void resume() {
        Subscription subscription = subscription();
        if (isPaused && subscription != null && !isCancelled) {
            isPaused = false;
            subscription.resume();
        }
    }

    /** The client cancels the consumer: further deliveries return to the queue. */
    void cancel() {
        isCancelled = true;
        publishDeletedEvent();
        cancelAtQueue();
    }

    /** Cancels the subscription. Deliveries that are on their way still go to the client. */
    void cancelAtQueue() {
        Subscription subscription = subscription();
        if (subscription != null && !isClosed() && !isCancelledAtQueue) {
            isCancelledAtQueue = true;
            flushAcks();
            subscription.cancel();
        }
    }

    private record BufferedDelivery(long number, Message message, boolean isRedelivered) {}
}
