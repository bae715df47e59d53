package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.RequeueState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Records how often each message has been requeued, with one event per batch and state. The count is delivered in the
 * {@code x-delivery-count} header, as in RabbitMQ. A redelivery does not wait for that event: if it is lost in a
 * failover, the consumer's {@link Claim} repeats it. Owned by the queue's executor.
 */
final class DeliveryCounter {
    private static final String HEADER = "x-delivery-count";

    /** RabbitMQ 4.3 counts only some requeues in {@link #HEADER}, and all of them in this header. */
    private static final String ACQUIRED_HEADER = "x-acquired-count";

    private final QueueState state;
    private final QueueLog log;

    /** The messages whose states have changed in this batch. */
    private final IdRangeSetBuilder changedIds = new IdRangeSetBuilder();

    private boolean isCounting;
    private boolean isAlwaysReplicated;
    private boolean sendsAcquiredCount;

    DeliveryCounter(QueueState state, QueueLog log) {
        this.state = state;
        this.log = log;
    }

    void configure(QueueSettings settings) {
        isCounting = settings.deliveryLimit() != QueueSettings.NOT_COUNTED;
        sendsAcquiredCount = settings.retry() != null;
    }

    /** Returns how often the message has been requeued, or {@link QueueSettings#NOT_COUNTED}. */
    long count(long epoch, long index) {
        return isCounting ? state.requeueCounts().get(epoch, index).count() : QueueSettings.NOT_COUNTED;
    }

    /** Sets a message's state immediately, and logs it at the next {@link #flush}. Ignores an absent message. */
    void set(long epoch, long index, RequeueState requeues) {
        if (state.live().contains(new MessageId(epoch, index))) {
            state.requeueCounts().set(epoch, index, requeues);
            onChanged(epoch, index);
        }
    }

    private void onChanged(long epoch, long index) {
        if (changedIds.add(epoch, index).rangeCount() >= SettleBatch.MAX_RANGES) {
            flush();
        }
    }

    /** Sets whether states are logged even without a reservation, and logs those that were only local so far. */
    void setAlwaysReplicated(boolean isEnabled) {
        isAlwaysReplicated = isEnabled;
        if (isEnabled && state.reservation() == null && !state.auxiliary().hasUnreservedCounts) {
            state.requeueCounts().forEach((epoch, index, requeues) -> onChanged(epoch, index));
            flush();
        }
    }

    boolean isAlwaysReplicated() {
        return isAlwaysReplicated;
    }

    void flush() {
        if (changedIds.isEmpty()) {
            return;
        }
        IdRangeSet ids = state.live().filterPresent(changedIds.build());
        // Otherwise there may be a mirror of an older release, which could not decode the events.
        if (isAlwaysReplicated || state.reservation() != null) {
            state.toRequeuedEvents(ids).forEach(log::append);
        }
    }

    /** Returns the message with its delivery count header, or unchanged if it was never requeued. */
    Message withDeliveryCount(Message message, long epoch, long index) {
        long count = count(epoch, index);
        if (count <= 0) {
            return message;
        }
        Map<String, Object> headers = new LinkedHashMap<>();
        headers.put(HEADER, count);
        if (sendsAcquiredCount) {
            headers.put(ACQUIRED_HEADER, count);
        }
        byte[] raw = MessageProperties.of(message).toBuilder()
                .changeHeaders(Set.of(), headers)
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), raw, message.body(), message.isPersistent())
                .withPublishId(message.publishId());
    }
}
