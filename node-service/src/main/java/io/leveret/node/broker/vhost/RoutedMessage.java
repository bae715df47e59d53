package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.Collections;
import java.util.List;
import java.util.Set;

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

    /** Flags a {@linkplain Message#isPossibleRetry possible retry} if a destination is among the given queues. */
    public RoutedMessage flagRetry(Set<QueueHandle> settledQueues) {
        return Collections.disjoint(settledQueues, queues) ? this : withMessage(message.withPossibleRetry(true));
    }
}
