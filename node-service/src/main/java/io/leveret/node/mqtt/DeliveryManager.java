package io.leveret.node.mqtt;

import static java.util.Objects.requireNonNull;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelConsumers;
import io.leveret.node.clients.channel.ChannelContext;
import io.leveret.node.clients.channel.ChannelTimeouts;
import io.leveret.node.runtime.Cancellable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Consumes a connection's queues, and sends the retained messages for its new subscriptions. Used on the connection's event loop.
 *
 * <p>The consumers are held while retained messages are due, so that none follows a newer message of its topic, and while the client's receive maximum is reached. Neither suspends the channel, which could keep the client's acknowledgements unread.
 */
final class DeliveryManager implements RetainedSender.Host {
    /** The prefetch of a QoS 0 queue whose messages the node settles as it writes them. */
    private static final int QOS_0_PREFETCH = 256;

    private final SessionContext session;
    private final ChannelConsumers consumers;
    private final SubscriptionTable subscriptions;
    private final PublishWriter writer;
    private final long settleTimeoutMillis;
    private final List<QueueConsumer> active = new ArrayList<>(1);
    private final RetainedSender retained;
    private @Nullable Cancellable timeoutCheck;
    private @Nullable QueueConsumer opening;
    private int sharedCount;
    private boolean isStarted;
    private @Nullable BacklogMonitor backlog;
    private boolean isPaused = true;

    /** The consumer of one queue, whose name is also its tag. */
    private final class QueueConsumer implements ChannelContext.DeliveryWriter {
        private final String queue;
        private final int qos;
        private final @Nullable String sharedKey;
        private final OutboundDelivery.Source source;
        private final boolean isNoAck;
        private boolean isHeld = true;

        QueueConsumer(String queue, int qos, @Nullable String sharedKey) {
            this.queue = queue;
            this.qos = qos;
            this.sharedKey = sharedKey;
            source = writer.sourceFor(qos, sharedKey == null ? null : queue);
            // Only an unsettled message can be rejected, and so counted, if it is too large for the client.
            // A persistent session must get back what a connection has held, but not written.
            isNoAck = qos == 0
                    && !session.options().isPersistent()
                    && session.options().maxPacketBytes() >= MqttConfig.MAX_PACKET_BYTES;
        }

        @Override
        public boolean needsMessageIds() {
            return true;
        }

        @Override
        public void write(long tag, boolean isRedelivered, Message message) {
            write(tag, null, isRedelivered, message);
        }

        @Override
        public void onDeliveryDue(@Nullable MessageId id, Message message) {
            if (sharedKey == null && retained.onDeliveryDue(qos, id)) {
                updateHold();
            } else if (qos > 0 && !writer.tryReserve(message, subscriptions.hasQos2())) {
                updateHold();
            }
        }

        @Override
        public void write(long tag, @Nullable MessageId id, boolean isRedelivered, Message message) {
            if (sharedKey == null && retained.absorb(qos, id, message)) {
                if (!isNoAck) {
                    consumers.settle(tag, false, Settlement.ACK);
                }
                writer.trimMemory();
                return;
            }
            List<TopicSubscription> matches = sharedKey == null
                    ? subscriptions.match(message.routingKey(), qos)
                    : List.of(requireNonNull(subscriptions.get(sharedKey)));
            writer.writeLive(source, isNoAck ? PublishWriter.NO_TAG : tag, id, isRedelivered, message, matches);
            writer.trimMemory();
            if (backlog != null) {
                backlog.onSent(message.body().length);
            }
            if (qos > 0) {
                scheduleTimeoutCheck();
            }
            if (writer.isBlocked(qos) || (qos > 0 && freeSlots() == 0)) {
                updateHolds();
            }
        }

        @Override
        public boolean needsExactRedeliveredFlag() {
            return true;
        }

        @Override
        public boolean isInitiallyHeld() {
            return true;
        }

        void updateHold() {
            boolean awaitsRetained = sharedKey == null ? retained.isHolding(qos) : retained.isSending();
            boolean mustHold = isPaused || awaitsRetained || writer.isBlocked(qos) || mustYield();
            if (mustHold != isHeld) {
                isHeld = mustHold;
                consumers.setHeld(queue, mustHold);
            }
        }

        /**
         * Whether the consumer waits for a free slot, so that shared subscriptions get their turn. Without them it need
         * not, and so the writer sees the redeliveries of the messages in flight after a failover.
         */
        private boolean mustYield() {
            return qos > 0 && sharedCount > 0 && freeSlots() == 0;
        }
    }

    DeliveryManager(
            SessionContext session,
            ChannelConsumers consumers,
            SubscriptionTable subscriptions,
            PacketOutput out,
            long settleTimeoutMillis) {
        this.session = session;
        this.consumers = consumers;
        this.subscriptions = subscriptions;
        this.settleTimeoutMillis = settleTimeoutMillis;
        writer = new PublishWriter(session, consumers, out, this::advance);
        retained = new RetainedSender(session, subscriptions, writer, this);
    }

    RetainedSender retained() {
        return retained;
    }

    /** Consumes the session's queue for a QoS. Idempotent, and may suspend the channel. */
    void consumeOwn(int qos) {
        if (qos > 0 && backlog == null && !session.options().isPersistent()) {
            backlog = new BacklogMonitor(session, writer::inFlightCount);
        }
        consume(new QueueConsumer(session.options().queue(qos), Math.min(1, qos), null));
    }

    void consumeShared(TopicSubscription subscription) {
        consume(new QueueConsumer(subscription.sharedQueue(), 1, subscription.key()));
    }

    private void consume(QueueConsumer consumer) {
        if (active.stream().anyMatch(other -> other.queue.equals(consumer.queue))) {
            return;
        }
        ConnectionContext connection = session.connection();
        QueueHandle queue = connection.vhost().findQueue(consumer.queue, connection.owner());
        if (queue != null && !queue.hasLeader()) {
            throw new MqttException(Reason.UNAVAILABLE, "queue " + queue.name() + " has no leader");
        }
        consumers.setConsumerPrefetch(
                consumer.qos == 0
                        ? QOS_0_PREFETCH
                        : Math.min(
                                session.config().prefetch(), session.options().receiveMaximum()));
        opening = consumer;
        consumers.consume(
                new ChannelConsumers.ConsumeRequest(consumer.queue, consumer.queue, consumer.isNoAck, false, Map.of()),
                tag -> {
                    active.add(consumer);
                    sharedCount += consumer.sharedKey == null ? 0 : 1;
                    consumer.updateHold();
                });
    }

    @Override
    public boolean isConsuming(int qos) {
        return active.stream().anyMatch(consumer -> consumer.sharedKey == null && consumer.qos == qos);
    }

    /** Returns the writer of the consumer that is being opened. */
    ChannelContext.DeliveryWriter openingWriter() {
        return requireNonNull(opening);
    }

    void onUnsubscribed(TopicSubscription subscription) {
        retained.onUnsubscribed(subscription);
        if (subscription.isShared()) {
            sharedCount -= active.removeIf(consumer -> subscription.key().equals(consumer.sharedKey)) ? 1 : 0;
            consumers.cancel(subscription.sharedQueue(), () -> {});
        }
        advance();
    }

    /** Withholds live messages until the CONNACK or SUBACK has been sent. */
    void setPaused(boolean paused) {
        isPaused = paused;
        if (!paused && !isStarted && session.isOpen()) {
            isStarted = true;
            writer.start(!active.isEmpty(), subscriptions.hasQos2());
        }
        advance();
    }

    void onAck(Packet ack) {
        if (freeSlots() == 0) {
            Collections.rotate(active, 1); // the queues take turns at the slot that becomes free
        }
        writer.onAck(ack);
        if (backlog != null) {
            backlog.onAck();
        }
        advance();
    }

    /** Sends whatever the socket and the receive maximum allow. */
    @Override
    public void advance() {
        if (session.isOpen()) {
            updateHolds();
            if (!isPaused) {
                retained.advance();
            }
            if (backlog != null && retained.isHolding(1)) {
                backlog.start();
            }
        }
    }

    private void updateHolds() {
        for (int i = 0; i < active.size(); i++) {
            active.get(i).updateHold();
        }
    }

    @Override
    public int freeSlots() {
        return writer.isStoreFull() ? 0 : Math.max(0, session.options().receiveMaximum() - writer.inFlightCount());
    }

    /** Runs a timer only while deliveries are unacknowledged, because most devices are idle. */
    private void scheduleTimeoutCheck() {
        if (timeoutCheck == null && writer.inFlightCount() > 0) {
            timeoutCheck = session.connection()
                    .executor()
                    .schedule(this::checkTimeouts, ChannelTimeouts.checkIntervalNanos(settleTimeoutMillis));
        }
    }

    private void checkTimeouts() {
        timeoutCheck = null;
        BrokerException error = consumers.checkForTimeout(settleTimeoutMillis);
        if (error == null) {
            scheduleTimeoutCheck();
        } else {
            session.fail(MqttException.of(error));
        }
    }

    /** Closes the consumers, which requeues their unacknowledged messages. */
    void close() {
        retained.close();
        writer.close();
        if (backlog != null) {
            backlog.close();
        }
        if (timeoutCheck != null) {
            timeoutCheck.cancel();
        }
        consumers.close();
    }
}
