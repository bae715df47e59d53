package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts how often consumers have requeued each message of a quorum queue, with one event per batch and count. The
 * count is delivered in the {@code x-delivery-count} header, as in RabbitMQ. A redelivery does not wait for that event,
 * so a failover may lose the last increments. Owned by the queue's executor.
 */
final class DeliveryCounter {
    private static final String HEADER = "x-delivery-count";

    private final QueueState state;
    private final QueueLog log;
    /** The messages that were requeued in this batch, by their new count. */
    private final Map<Long, IdRangeSetBuilder> pending = new TreeMap<>();

    DeliveryCounter(QueueState state, QueueLog log) {
        this.state = state;
        this.log = log;
    }

    /** Records that a consumer has requeued the message, and returns the new count. */
    long increment(long epoch, long index) {
        long count = state.requeueCounts().get(epoch, index) + 1;
        pending.computeIfAbsent(count, key -> new IdRangeSetBuilder()).add(epoch, index);
        return count;
    }

    void flush() {
        if (pending.isEmpty()) {
            return;
        }
        pending.forEach((count, builder) -> {
            IdRangeSet ids = state.live().filterPresent(builder.build());
            if (state.reservation() == null) {
                state.requeueCounts().set(ids, count); // a mirror of an older release could not decode the event
            } else if (!ids.isEmpty()) {
                log.append(new QueueEvent.Requeued(ids, count));
            }
        });
        pending.clear();
    }

    /** Returns the message with its delivery count header, or unchanged if it was never requeued. */
    Message withDeliveryCount(Message message, long epoch, long index) {
        flush();
        long count = state.requeueCounts().get(epoch, index);
        if (count == 0) {
            return message;
        }
        byte[] raw = MessageProperties.of(message).toBuilder()
                .changeHeaders(Set.of(), Map.of(HEADER, count))
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), raw, message.body(), message.isPersistent())
                .withPublishId(message.publishId());
    }
}
