package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.List;

/**
 * A message and its destinations.
 *
 * @param message the message to pass to the queues
 * @param queues the destination queues, without duplicates; empty for an unroutable message or a direct reply
 * @param replies the direct reply-to addresses that receive the message
 */
public record RoutedMessage(Message message, List<QueueHandle> queues, List<ReplyAddress> replies) {
    public RoutedMessage(Message message, List<QueueHandle> queues) {
        this(message, queues, List.of());
    }

    /** Returns the number of queues and channels that receive the message. Each reports one result. */
    public int destinationCount() {
        return queues.size() + replies.size();
    }

    /** Whether one of the queues {@linkplain QueueHandle#isStalled is stalled}. */
    public boolean isStalled() {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).isStalled()) {
                return true;
            }
        }
        return false;
    }

    /** Returns a copy with a different message and the same destinations. */
    public RoutedMessage withMessage(Message other) {
        return new RoutedMessage(other, queues, replies);
    }
}
