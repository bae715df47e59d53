package io.leveret.node.broker.queue;

import java.util.HashSet;
import java.util.Set;

/**
 * The queues that a publisher has sent to, which must hear when it closes. One thread. Bound: twice as many as have
 * existed at a time.
 */
public final class PublishTargets {
    private static final int SWEPT_AT_MIN = 16;

    private final Set<QueueHandle> queues = new HashSet<>();
    private int sweptAt = SWEPT_AT_MIN;

    public void add(QueueHandle queue) {
        if (queues.add(queue) && queues.size() >= sweptAt) {
            queues.removeIf(QueueHandle::isDeleted);
            sweptAt = Math.max(SWEPT_AT_MIN, 2 * queues.size());
        }
    }

    /** Tells the queues that the publisher has closed, and forgets them. */
    public void close(Publisher publisher) {
        queues.forEach(each -> each.publisherClosed(publisher));
        queues.clear();
    }
}
