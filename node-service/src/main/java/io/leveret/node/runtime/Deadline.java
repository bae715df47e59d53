package io.leveret.node.runtime;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Ends a blocking call from outside, where a library has a timeout only for each read. Any thread. Bound: one per blocked thread. */
public final class Deadline implements AutoCloseable {
    private static final ScheduledThreadPoolExecutor TIMER = timer();

    private final Future<?> expiry;
    private volatile boolean hasPassed;

    /** @param abort runs on a thread that all deadlines share, unless this is closed in time */
    public Deadline(Duration time, Runnable abort) {
        expiry = TIMER.schedule(
                () -> {
                    hasPassed = true;
                    abort.run();
                },
                time.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    private static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, new NamedThreadFactory("deadlines"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.MINUTES);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    public boolean hasPassed() {
        return hasPassed;
    }

    @Override
    public void close() {
        expiry.cancel(false);
    }
}
