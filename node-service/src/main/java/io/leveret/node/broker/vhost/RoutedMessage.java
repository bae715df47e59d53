package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.List;

/** A message with its distinct destination queues and direct reply-to addresses. Both are empty if unroutable. */
public record RoutedMessage(Message message, List<QueueHandle> queues, List<ReplyAddress> replies) {
    public RoutedMessage(Message message, List<QueueHandle> queues) {
        this(message, queues, List.of());
    }

    /** Returns the number of queues and channels that receive the message. Each reports one result. */
    public int destinationCount() {
        return queues.size() + replies.size();
    }

    /** Whether any destination queue {@linkplain QueueHandle#isStalled has no responsive leader}. */
    public boolean isStalled() {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).isStalled()) {
                return true;
            }
        }
        return false;
    }

    public RoutedMessage withMessage(Message other) {
        return new RoutedMessage(other, queues, replies);
    }
}
