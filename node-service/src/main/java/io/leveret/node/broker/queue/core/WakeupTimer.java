package io.leveret.node.broker.queue.core;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task at the earliest of the requested wall-clock times. The task must check the clock, which may have been set
 * back, and request the next time. Owned by the queue's executor.
 */
final class WakeupTimer {
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final Runnable task;
    private @Nullable Cancellable timer;
    private long timerAtMillis;

    WakeupTimer(SerialExecutor executor, NodeClock clock, Runnable task) {
        this.executor = executor;
        this.clock = clock;
        this.task = task;
    }

    /** Requests a run at the given time, unless one is due earlier, or the time is {@link LiveMessage#NEVER}. */
    void scheduleAt(long atMillis) {
        if (atMillis == LiveMessage.NEVER || (timer != null && timerAtMillis <= atMillis)) {
            return;
        }
        cancel();
        timerAtMillis = atMillis;
        long delay = Math.max(1, atMillis - clock.currentTimeMillis());
        timer = executor.schedule(
                () -> {
                    timer = null;
                    task.run();
                },
                Math.min(delay, Long.MAX_VALUE / 2_000_000) * 1_000_000);
    }

    void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
