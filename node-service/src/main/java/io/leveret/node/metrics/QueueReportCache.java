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
 * Caches the latest reports of the queues that this node leads, if there are many, because collecting them loads every
 * event loop. The management UI refreshes the reports every five seconds for its charts, and its pages use the cache
 * for totals and sorting. Thread-safe. Holds at most one report per queue, and omits most unused queues.
 */
public final class QueueReportCache {
    /** Up to this many queues can be read in a few milliseconds, so they are never cached. */
    static final int CACHING_THRESHOLD = 1_000;

    /** Maximum age of the cache. Long enough to tolerate one late or missed refresh by the management UI. */
    static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final NodeClock clock;
    private volatile @Nullable CacheEntry cached;

    QueueReportCache(NodeClock clock) {
        this.clock = clock;
    }

    private record CacheEntry(long timestampNanos, List<QueueReport> queues) {}

    /** Caches the reports of queues in use, plus one report per vhost, so that every vhost appears in the totals. */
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

    /** Returns the cached reports, or null if there are none or they have expired. */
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
