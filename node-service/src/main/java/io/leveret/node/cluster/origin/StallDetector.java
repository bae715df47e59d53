package io.leveret.node.cluster.origin;

import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this process has just resumed from a stall, so client requests may still be unread in its sockets. Runs
 * until its executor shuts down. Thread-safe.
 */
final class StallDetector {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long STALL_NANOS = 2 * TICK_NANOS;

    private final SerialExecutor executor;
    private final NodeClock clock;
    private long lastTickNanos;
    /** Timer ticks until the process counts as recovered. Not a deadline, because the process may stall again. */
    private int ticksUntilRecovered;

    StallDetector(SerialExecutor executor, NodeClock clock) {
        this.executor = executor;
        this.clock = clock;
        this.lastTickNanos = clock.nanoTime();
        executor.execute(this::tick);
    }

    private synchronized void tick() {
        ticksUntilRecovered = isTickOverdue() ? 2 : Math.max(0, ticksUntilRecovered - 1);
        lastTickNanos = clock.nanoTime();
        executor.schedule(this::tick, TICK_NANOS);
    }

    private boolean isTickOverdue() {
        return clock.nanoTime() - lastTickNanos >= STALL_NANOS;
    }

    synchronized boolean isRecovering() {
        return ticksUntilRecovered > 0 || isTickOverdue();
    }
}
