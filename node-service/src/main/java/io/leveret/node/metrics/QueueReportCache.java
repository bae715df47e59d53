package io.leveret.node.metrics;

import io.leveret.model.control.QueueMeasure;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last reading of all queues that this node leads, if these are many. Such a reading takes the time of every event
 * loop. An admin asks for one every five seconds, for its charts, and its pages take their sums and orders from that
 * one. Any thread. Bound: one report for each queue that has been used.
 */
public final class QueueReportCache {
    /** So many queues are read in a few milliseconds, and their figures are always fresh. */
    static final int CACHING_THRESHOLD = 1_000;

    /** One reading of the admin may be late or missing. */
    static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final NodeClock clock;
    private volatile @Nullable CacheEntry cached;

    QueueReportCache(NodeClock clock) {
        this.clock = clock;
    }

    private record CacheEntry(long timestampNanos, List<QueueReport> queues) {}

    /** Keeps those that add something to a sum, and the first of each vhost, so that it has a sum. */
    public void update(List<QueueReport> reports) {
        if (reports.size() <= CACHING_THRESHOLD) {
            cached = null;
            return;
        }
        Set<String> vhosts = new HashSet<>();
        List<QueueReport> retained = new ArrayList<>();
        for (QueueReport queue : reports) {
            if (vhosts.add(queue.vhost()) || isUsed(queue)) {
                retained.add(queue);
            }
        }
        cached = new CacheEntry(clock.nanoTime(), List.copyOf(retained));
    }

    /** What was kept; null when the queues must be read. */
    public @Nullable List<QueueReport> get() {
        CacheEntry entry = cached;
        return entry == null || clock.nanoTime() - entry.timestampNanos() > MAX_AGE_NANOS ? null : entry.queues();
    }

    private static boolean isUsed(QueueReport queue) {
        return !queue.stats().counts().isEmpty()
                || !queue.consumerTags().isEmpty()
                || QueueMeasure.MESSAGES.of(queue.figures(), queue.stats()) > 0;
    }
}
