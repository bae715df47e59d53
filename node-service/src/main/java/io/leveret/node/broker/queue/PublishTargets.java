package io.leveret.node.broker.queue;

import java.util.HashSet;
import java.util.Set;

/**
 * The queues that a publisher has sent to, which must hear when it closes. One thread. Bound: twice as many as have
 * existed at a time.
 */
public final class PublishTargets {
    private static final int MIN_PRUNE_THRESHOLD = 16;

    private final Set<QueueHandle> queues = new HashSet<>();
    private int pruneThreshold = MIN_PRUNE_THRESHOLD;

    public void add(QueueHandle queue) {
        if (queues.add(queue) && queues.size() >= pruneThreshold) {
            queues.removeIf(QueueHandle::isDeleted);
            pruneThreshold = Math.max(MIN_PRUNE_THRESHOLD, 2 * queues.size());
        }
    }

    /** Tells the queues that the publisher has closed, and forgets them. */
    public void close(Publisher publisher) {
        queues.forEach(handle -> handle.onPublisherClosed(publisher));
        queues.clear();
    }
}
