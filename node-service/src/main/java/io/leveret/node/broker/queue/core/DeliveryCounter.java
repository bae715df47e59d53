package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Counts how often consumers have requeued each message of a quorum queue. The count is delivered in the
 * {@code x-delivery-count} header, as in RabbitMQ. It is not replicated, so a new leader starts from zero.
 *
 * <p>Owned by the queue's executor. Holds at most about twice as many entries as the queue has messages.
 */
final class DeliveryCounter {
    private static final String HEADER = "x-delivery-count";

    private static final int PRUNE_SLACK = 64;

    private final LiveMessages live;
    private final Map<MessageId, Long> counts = new HashMap<>();

    DeliveryCounter(LiveMessages live) {
        this.live = live;
    }

    /** Records that a consumer has requeued the message, and returns the new count. */
    long increment(long epoch, long index) {
        // Messages leave the queue in many ways, so prune stale entries lazily, once they are the majority.
        if (counts.size() > 2 * live.count() + PRUNE_SLACK) {
            counts.keySet().removeIf(id -> live.get(id) == null);
        }
        return counts.merge(new MessageId(epoch, index), 1L, Long::sum);
    }

    /** Returns the number of tracked messages. */
    int size() {
        return counts.size();
    }

    /** Returns the message with its delivery count header, or unchanged if it was never requeued. */
    Message withDeliveryCount(Message message, long epoch, long index) {
        Long count = counts.isEmpty() ? null : counts.get(new MessageId(epoch, index));
        if (count == null) {
            return message;
        }
        byte[] raw = MessageProperties.of(message).toBuilder()
                .changeHeaders(Set.of(), Map.of(HEADER, count))
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), raw, message.body(), message.isPersistent());
    }
}
