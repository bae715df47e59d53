package io.leveret.node.broker.queue;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the queues to notify when a publisher closes. Not thread-safe. Deleted queues are pruned whenever the set has
 * doubled in size.
 */
public final class PublishTargets {
    private static final int MIN_PRUNE_THRESHOLD = 16;

    private final Set<QueueHandle> queues = new LinkedHashSet<>();
    private int pruneThreshold = MIN_PRUNE_THRESHOLD;

    public void add(QueueHandle queue) {
        if (queues.add(queue) && queues.size() >= pruneThreshold) {
            queues.removeIf(QueueHandle::isDeleted);
            pruneThreshold = Math.max(MIN_PRUNE_THRESHOLD, 2 * queues.size());
        }
    }

    public List<QueueHandle> toList() {
        return List.copyOf(queues);
    }

    /** Notifies the queues that the publisher has closed, and clears the set. */
    public void close(Publisher publisher) {
        queues.forEach(handle -> handle.onPublisherClosed(publisher));
        queues.clear();
    }
}
