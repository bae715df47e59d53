package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.DeliveryCounts;
import io.leveret.node.clients.SendBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The channel's side of one consumer. Used on the connection's event loop. Its states are:
 *
 * <p><em>Opening</em>: the queue has not accepted the consumer yet, or consume-ok has not been sent; deliveries are
 * buffered. <em>Active</em>: deliveries go to the client. <em>Cancelled</em>: deliveries are returned to the queue.
 * <em>Closed</em>: the channel has closed; deliveries are ignored, because the queue has requeued them.
 *
 * <p>The consumer is writable while opening. Otherwise the queue would treat it as busy just after consume-ok, and
 * would expire a message with a TTL of 0 instead of delivering it. The queue's limit on in-flight deliveries bounds the
 * buffer.
 */
final class ConsumerSession extends DeliverySession {
    /** A hold may last, and its buffer is outside the message pool. */
    private static final int MAX_HELD_BYTES = 4 << 10;

    private final Host host;
    private final ConnectionContext context;
    private final int channelNumber;
    private final SendBuffer sendBuffer;
    private final QueueHandle queue;
    private final SubscriptionOptions options;
    private final boolean isNoAck;
    private final ChannelContext.DeliveryWriter writer;
    private final ArrayDeque<BufferedDelivery> buffered = new ArrayDeque<>(1);
    /** The delivery count that {@link ChannelPrefetch} uses to serve consumers fairly. */
    long servedCount;

    private int channelPrefetch;
    private boolean isCancelled;
    private boolean isCancelledAtQueue;
    private boolean isPaused;
    private boolean isActive;

    /** While set, deliveries are buffered, and the queue finds this consumer unwritable. */
    private volatile boolean isHeld;
    /** Whether deliveries go back to the queue, because earlier ones did, and they would overtake those. */
    private boolean isReturning;

    /** Whether the consumer resumes as soon as it is neither held nor returning deliveries. */
    private boolean isResumePending;
    /** Whether the consumer.created event has been published, and consumer.deleted has not. */
    private boolean isCreatedEventSent;
    /** Set when the queue has found this consumer unwritable, and is waiting for {@link Subscription#resume}. */
    private volatile boolean needsResume;

    /** Callbacks to the channel that owns this consumer. */
    interface Host {
        boolean isTransactional();

        /** Returns the channel's delivery counts for a queue. */
        DeliveryCounts countsOf(QueueHandle queue);

        /** Whether the client has as many unsettled deliveries as the channel's prefetch allows. */
        boolean isPrefetchReached();

        /** Pauses all consumers of the channel until deliveries are acked, and marks {@code consumer} as waiting. */
        void pauseForPrefetch(ConsumerSession consumer);

        /** Sends one delivery to the client. */
        void deliver(
                ConsumerSession session, long number, @Nullable MessageId id, Message message, boolean isRedelivered);

        /** Called when the queue has cancelled the consumer. */
        void onCancelledByQueue(ConsumerSession session);
    }

    /** If the client uses no-ack but {@code options} require acks, the channel acks on the client's behalf. */
    ConsumerSession(
            Host host,
            ConnectionContext context,
            ChannelContext channel,
            QueueHandle queue,
            SubscriptionOptions options,
            boolean isNoAck) {
        super(context.executor(), host::isTransactional, host.countsOf(queue));
        this.host = host;
        this.context = context;
        this.channelNumber = channel.number();
        this.sendBuffer = context.sendBuffer();
        this.queue = queue;
        this.options = options;
        this.isNoAck = isNoAck;
        this.writer = channel.writerFor(options.consumerTag());
        this.isHeld = writer.isInitiallyHeld();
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
        if (!isHeld && sendBuffer.isWritable()) {
            return true;
        }
        // Check again after setting the flag, in case the socket has just become writable.
        needsResume = true;
        return !isHeld && sendBuffer.isWritable();
    }

    @Override
    public boolean needsInlineIds() {
        return writer.needsMessageIds();
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        deliver(number, null, message, isRedelivered);
    }

    @Override
    public void deliver(long number, @Nullable MessageId id, Message message, boolean isRedelivered) {
        Subscription subscription = subscription();
        if (isClosed()) {
            return;
        } else if (isReturning && subscription != null) {
            subscription.returnUndelivered(number);
        } else if (!isActive || subscription == null || checkHeld(id, message)) {
            buffered.add(new BufferedDelivery(number, id, message, isRedelivered));
            returnExcess();
        } else if (isCancelled) {
            subscription.returnUndelivered(number);
        } else if (!options.isNoAck() && host.isPrefetchReached()) {
            // The consumer may have been added after the others were paused. Pause it, to avoid a redelivery loop.
            pause();
            host.pauseForPrefetch(this);
            subscription.returnUndelivered(number);
            returnInFlight();
        } else {
            host.deliver(this, number, id, message, isRedelivered);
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

    /** Starts deliveries to the client. Called after consume-ok has been sent. */
    void activate() {
        isActive = true;
        isCreatedEventSent = true;
        context.events().onConsumerCreated(context, channelNumber, queue.name(), options, isNoAck);
        if (isCancelled || isClosed()) {
            publishDeletedEvent();
        }
        returnExcess();
        deliverBuffered();
    }

    /** Stops or resumes deliveries to the client. */
    void setHeld(boolean held) {
        isHeld = held;
        deliverBuffered();
    }

    /** Offers the writer to hold the consumer before a delivery, and returns whether it is held. */
    private boolean checkHeld(@Nullable MessageId id, Message message) {
        if (!isHeld && !isCancelled) {
            writer.onDeliveryDue(id, message);
        }
        return isHeld;
    }

    private void deliverBuffered() {
        if (!isActive || isHeld) {
            return;
        }
        while (!buffered.isEmpty() && !checkHeld(buffered.element().id, buffered.element().message)) {
            BufferedDelivery delivery = buffered.remove();
            deliver(delivery.number, delivery.id, delivery.message, delivery.isRedelivered);
        }
        if (isResumePending && !isReturning && !isClosed()) {
            isResumePending = false;
            resume();
        }
        onWritable();
    }

    /** Gives a large buffer back to the queue. Deliveries resume once those in flight have been given back too. */
    private void returnExcess() {
        Subscription subscription = subscription();
        if (!isHeld
                || !isActive
                || options.isNoAck()
                || subscription == null
                || buffered.stream()
                                .mapToLong(delivery -> delivery.message.memoryBytes())
                                .sum()
                        <= MAX_HELD_BYTES) {
            return;
        }
        pause();
        isResumePending = true;
        returnBuffered(subscription);
        returnInFlight();
    }

    /** Gives back the deliveries that are still on their way to this paused consumer. */
    private void returnInFlight() {
        isReturning = true;
        new PauseBarrier(
                        queue,
                        context.executor(),
                        options.consumerId(),
                        () -> isCancelled || isClosed(),
                        this::onReturned)
                .start();
    }

    private void onReturned() {
        isReturning = false;
        deliverBuffered();
    }

    private void returnBuffered(Subscription subscription) {
        while (!buffered.isEmpty()) {
            subscription.returnUndelivered(buffered.remove().number);
        }
    }

    /** Acks the buffered deliveries of these messages, without sending them. */
    void discardBuffered(IdRangeSet ids) {
        for (Iterator<BufferedDelivery> it = buffered.iterator(); it.hasNext(); ) {
            BufferedDelivery delivery = it.next();
            if (delivery.id != null && ids.contains(delivery.id)) {
                it.remove();
                settle(delivery.number, delivery.number, Subscription.Settlement.ACK);
            }
        }
    }

    private void publishDeletedEvent() {
        if (isCreatedEventSent) {
            isCreatedEventSent = false;
            context.events().onConsumerDeleted(context, channelNumber, queue.name(), options.consumerTag());
        }
    }

    @Override
    void close(boolean countsRequeues) {
        publishDeletedEvent();
        Subscription subscription = subscription();
        boolean mayHaveUnsent = !buffered.isEmpty() || writer.needsExactRedeliveredFlag();
        if (subscription != null && !isClosed() && !options.isNoAck() && mayHaveUnsent) {
            // The client never saw these, so they must be neither flagged nor counted towards a delivery limit.
            cancelAtQueue();
            returnBuffered(subscription);
        }
        super.close(countsRequeues);
    }

    /** Called when the socket becomes writable again. */
    void onWritable() {
        Subscription subscription = subscription();
        if (needsResume && isActive && subscription != null && !isClosed() && !isCancelled) {
            needsResume = false;
            if (!isPaused) {
                subscription.resume();
            }
        }
    }

    /** Passes the channel-wide prefetch to the queue as a cap for this consumer. 0 means no limit. */
    void setChannelPrefetch(int deliveries) {
        Subscription subscription = subscription();
        if (subscription != null && !isNoAck && deliveries != channelPrefetch) {
            channelPrefetch = deliveries;
            subscription.setMaxUnsettled(deliveries);
        }
    }

    /** Pauses deliveries because the channel's prefetch limit is reached. */
    void pause() {
        isResumePending = false;
        Subscription subscription = subscription();
        if (!isPaused && subscription != null && !isCancelled) {
            isPaused = true;
            subscription.pause();
        }
    }

    /** Resumes deliveries when the channel is below its prefetch limit again. */
    void resume() {
        Subscription subscription = subscription();
        if (isReturning) {
            isResumePending = true;
        } else if (isPaused && subscription != null && !isCancelled) {
            isPaused = false;
            subscription.resume();
        }
    }

    /** Cancels the consumer at the client's request. Any further deliveries are returned to the queue. */
    void cancel() {
        isCancelled = true;
        publishDeletedEvent();
        cancelAtQueue();
        setHeld(false);
        closeIfFinished();
    }

    /** Releases a cancelled consumer's subscription once the client has settled its last delivery. */
    void closeIfFinished() {
        if (isCancelled && unsettledCount == 0) {
            close(true);
        }
    }

    /** Cancels the subscription. In-flight deliveries still go to the client. */
    void cancelAtQueue() {
        Subscription subscription = subscription();
        if (subscription != null && !isClosed() && !isCancelledAtQueue) {
            isCancelledAtQueue = true;
            flushAcks();
            subscription.cancel();
        }
    }

    private record BufferedDelivery(long number, @Nullable MessageId id, Message message, boolean isRedelivered) {}
}
