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
    private final Host channel;
    private final ConnectionContext context;
    private final int channelNumber;
    private final SendBuffer out;
    private final QueueHandle queue;
    private final SubscriptionOptions options;
    private final boolean isNoAck;
    private final ChannelContext.DeliveryWriter writer;
    private final ArrayDeque<BufferedDelivery> held = new ArrayDeque<>();
    /** The deliveries that {@link ChannelPrefetch} counts against the share of this consumer. */
    long served;

    private int limit;
    private boolean isCancelled;
    private boolean isCancelledAtQueue;
    private boolean isPaused;
    private boolean isActive;
    /** The event of its creation was published, and that of its end was not. */
    private boolean isAnnounced;
    /** The queue has found this consumer not writable, and waits for {@link Subscription#resume}. */
    private volatile boolean hasRefused;

    /** The channel's consumers, of which this is one. */
    interface Host {
        /** Whether the channel is in transaction mode. */
        boolean isTransactional();

        /** What the channel has taken from this queue. */
        DeliveryCounts countsOf(QueueHandle queue);

        /** Whether the client has as many unsettled deliveries as the channel's prefetch allows. */
        boolean isPrefetchReached();

        /** Pauses every consumer of the channel until the client settles deliveries. This one then needs a turn. */
        void pauseForPrefetch(ConsumerSession waiting);

        /** Sends one delivery to the client. */
        void deliver(ConsumerSession session, long number, Message message, boolean isRedelivered);

        /** The queue has ended this consumer. */
        void cancelledByQueue(ConsumerSession session);
    }

    /**
     * @param options what the queue knows
     * @param isNoAck whether the client does not acknowledge. Then the channel may do so, see {@code options}
     */
    ConsumerSession(
            Host channel,
            ConnectionContext context,
            ChannelContext wire,
            QueueHandle queue,
            SubscriptionOptions options,
            boolean isNoAck) {
        super(context.executor(), channel::isTransactional, channel.countsOf(queue));
        this.channel = channel;
        this.context = context;
        this.channelNumber = wire.number();
        this.out = context.out();
        this.queue = queue;
        this.options = options;
        this.isNoAck = isNoAck;
        this.writer = wire.writerFor(options.consumerTag());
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
        if (out.isWritable()) {
            return true;
        }
        // The socket may become writable just here. Asking again after the mark is set makes sure that it is noticed.
        hasRefused = true;
        return out.isWritable();
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        Subscription at = subscription();
        if (isClosed()) {
            return;
        } else if (!isActive || at == null) {
            held.add(new BufferedDelivery(number, message, isRedelivered));
        } else if (isCancelled) {
            at.giveBack(number);
        } else if (!options.isNoAck() && channel.isPrefetchReached()) {
            // A consumer that came after the others were paused must be paused, too. Otherwise the queue would at once
            // deliver the message to it again.
            pause();
            channel.pauseForPrefetch(this);
            at.giveBack(number);
        } else {
            channel.deliver(this, number, message, isRedelivered);
        }
    }

    @Override
    public void cancelled(CancelReason reason) {
        if (!isClosed() && !isCancelled) {
            isCancelled = true;
            ended();
            channel.cancelledByQueue(this);
        }
    }

    /** Consume-ok was sent: deliveries may follow. */
    void activate() {
        isActive = true;
        isAnnounced = true;
        context.events().consumerCreated(context, channelNumber, queue.name(), options, isNoAck);
        if (isCancelled || isClosed()) {
            ended();
        }
        for (BufferedDelivery each = held.poll(); each != null; each = held.poll()) {
            deliver(each.number, each.message, each.isRedelivered);
        }
        writable();
    }

    private void ended() {
        if (isAnnounced) {
            isAnnounced = false;
            context.events().consumerDeleted(context, channelNumber, queue.name(), options.consumerTag());
        }
    }

    @Override
    void close() {
        ended();
        super.close();
    }

    /** The socket accepts more bytes again. */
    void writable() {
        Subscription at = subscription();
        if (hasRefused && isActive && at != null && !isClosed() && !isCancelled) {
            hasRefused = false;
            if (!isPaused) {
                at.resume();
            }
        }
    }

    /** Tells the queue the channel's prefetch, which no single consumer can exceed. 0: there is none. */
    void limit(int deliveries) {
        Subscription at = subscription();
        if (at != null && !isNoAck && deliveries != limit) {
            limit = deliveries;
            at.limit(deliveries);
        }
    }

    /** The channel's prefetch is used up. */
    void pause() {
        Subscription at = subscription();
        if (!isPaused && at != null && !isCancelled) {
            isPaused = true;
            at.pause();
        }
    }

    /** The channel's prefetch allows more deliveries again. */
    void unpause() {
        Subscription at = subscription();
        if (isPaused && at != null && !isCancelled) {
            isPaused = false;
            at.resume();
        }
    }

    /** The client cancels the consumer: further deliveries return to the queue. */
    void cancel() {
        isCancelled = true;
        ended();
        cancelAtQueue();
    }

    /** Cancels the subscription. Deliveries that are on their way still go to the client. */
    void cancelAtQueue() {
        Subscription at = subscription();
        if (at != null && !isClosed() && !isCancelledAtQueue) {
            isCancelledAtQueue = true;
            flushAcks();
            at.cancel();
        }
    }

    private record BufferedDelivery(long number, Message message, boolean isRedelivered) {}
}
