package io.leveret.node.runtime;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Ends a blocking call from outside, where a library has a timeout only for each read. Any thread. Bound: one per blocked thread. */
public final class Deadline implements AutoCloseable {
    private static final ScheduledThreadPoolExecutor TIMER = createTimer();

    private final Future<?> expiry;
    private volatile boolean isExpired;

    /** @param abort runs on a thread that all deadlines share, unless this is closed in time */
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
