package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.List;

/**
 * Where a message goes.
 *
 * @param message what to hand to the queues: the published one
 * @param queues each once; empty for an unroutable message and for an answer to a request
 * @param replies channels that await it as the answer to a request
 */
public record RoutedMessage(Message message, List<QueueHandle> queues, List<ReplyAddress> replies) {
    public RoutedMessage(Message message, List<QueueHandle> queues) {
        this(message, queues, List.of());
    }

    /** How many queues and channels get the message. Each answers once. */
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

    /** Another message to the same targets. */
    public RoutedMessage withMessage(Message other) {
        return new RoutedMessage(other, queues, replies);
    }
}
