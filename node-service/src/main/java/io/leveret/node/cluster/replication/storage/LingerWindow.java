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

    void recordPublish() {
        publishes++;
    }

    /** Starts a window, and returns its length. */
    long start() {
        windowNanos = publishes * FAST_INTERVAL_NANOS >= windowNanos ? LONG_NANOS : SHORT_NANOS;
        publishes = 0;
        return windowNanos;
    }
}
