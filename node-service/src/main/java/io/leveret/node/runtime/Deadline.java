package io.leveret.node.runtime;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Aborts a blocking call after an overall timeout, for libraries that only offer a per-read timeout. Thread-safe. At
 * most one instance is active per blocked thread.
 */
public final class Deadline implements AutoCloseable {
    private static final ScheduledThreadPoolExecutor TIMER = createTimer();

    private final Future<?> expiry;
    private volatile boolean isExpired;

    /** @param abort runs on a shared timer thread unless this deadline is closed in time */
    public Deadline(Duration timeout, Runnable abort) {
        expiry = TIMER.schedule(
                () -> {
                    isExpired = true;
                    abort.run();
                },
                timeout.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    private static ScheduledThreadPoolExecutor createTimer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, new NamedThreadFactory("deadlines"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.MINUTES);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    public boolean isExpired() {
        return isExpired;
    }

    @Override
    public void close() {
        expiry.cancel(false);
    }
}
