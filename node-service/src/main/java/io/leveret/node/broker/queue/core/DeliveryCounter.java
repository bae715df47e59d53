package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * How often each message has come back from consumers to a quorum queue. Consumers read it in the header {@code
 * x-delivery-count}, as in RabbitMQ. Only the leader counts, so the next leader begins anew.
 *
 * <p>Owned by the queue's executor. Bound: twice the number of messages in the queue, and a few more.
 */
final class DeliveryCounter {
    private static final String HEADER = "x-delivery-count";

    private static final int PRUNE_SLACK = 64;

    private final LiveMessages live;
    private final Map<MessageId, Long> counts = new HashMap<>();

    DeliveryCounter(LiveMessages live) {
        this.live = live;
    }

    /** A consumer has returned the message. @return how often that has happened now */
    long increment(long epoch, long index) {
        // Messages leave the queue in many ways, so those that have left are looked for when they are the most.
        if (counts.size() > 2 * live.count() + PRUNE_SLACK) {
            counts.keySet().removeIf(id -> live.get(id) == null);
        }
        return counts.merge(new MessageId(epoch, index), 1L, Long::sum);
    }

    /** The number of messages whose count is kept. */
    int size() {
        return counts.size();
    }

    /** The message as a consumer gets it. */
    Message withDeliveryCount(Message message, long epoch, long index) {
        Long count = counts.isEmpty() ? null : counts.get(new MessageId(epoch, index));
        if (count == null) {
            return message;
        }
        byte[] header = MessageProperties.of(message).toBuilder()
                .changeHeaders(Set.of(), Map.of(HEADER, count))
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }
}
