package io.leveret.node.cluster.replication.storage;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long an event loop collects the records that no client waits for. Under heavier traffic the window
 * doubles, which halves the fsyncs and the frames to mirrors. Deterministic. Owned by the loop.
 */
final class LingerWindow {
    static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
    static final long LONG_NANOS = 2 * SHORT_NANOS;

    /** The long window applies if lingering publishes arrive at most this far apart on average: 2,500 per second. */
    private static final long FAST_INTERVAL_NANOS = TimeUnit.MICROSECONDS.toNanos(400);

    private long windowNanos = SHORT_NANOS;
    private long publishes;
    private boolean hadPublishes;
    private boolean hasUrgentFlushes;

    void recordPublish() {
        publishes++;
    }

    /**
     * Records a flush for a waiting client. Returns whether the window should end with it, which is not the case while
     * it batches a stream of publishes.
     */
    boolean recordUrgentFlush() {
        hasUrgentFlushes = true;
        return publishes == 0 && !hadPublishes;
    }

    /** Starts a window, and returns its length. */
    long start() {
        hadPublishes = publishes > 0;
        // Among waiting publishers, a longer window makes it likelier that one of their flushes carries its records.
        boolean isBusy = hadPublishes ? publishes * FAST_INTERVAL_NANOS >= windowNanos : hasUrgentFlushes;
        windowNanos = isBusy ? LONG_NANOS : SHORT_NANOS;
        hasUrgentFlushes = false;
        publishes = 0;
        return windowNanos;
    }
}
