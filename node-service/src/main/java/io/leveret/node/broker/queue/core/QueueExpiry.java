package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects when a queue has had no consumer, get or declaration for its whole x-expires time. A new leader restarts the
 * countdown, because it has no record of when the queue was last used.
 *
 * <p>Recording a use only reads the clock. A single timer computes the remaining time when it fires.
 */
final class QueueExpiry {
    /** Interval at which the listener is notified again while an expired queue has not been deleted. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_EXPIRES_NANOS = Long.MAX_VALUE / 4;

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final BooleanSupplier isUnused;
    private final Runnable onExpired;
    private long expiresMillis = QueueSettings.UNLIMITED;
    private long lastUsedNanos;
    private boolean isStopped = true;
    private @Nullable Cancellable timer;

    QueueExpiry(SerialExecutor executor, NodeClock clock, BooleanSupplier isUnused, Runnable onExpired) {
        this.executor = executor;
        this.clock = clock;
        this.isUnused = isUnused;
        this.onExpired = onExpired;
    }

    /** Starts or restarts the queue's x-expires countdown, even after {@link #stop}. */
    void start() {
        isStopped = false;
        recordUse();
    }

    /** Sets the x-expires time. A change restarts the countdown. */
    void configure(long newMillis) {
        if (newMillis != expiresMillis) {
            expiresMillis = newMillis;
            cancelTimer();
            recordUse();
        }
    }

    /** Restarts the expiry countdown, because the queue is in use or has just lost its last consumer. */
    void recordUse() {
        if (expiresMillis != QueueSettings.UNLIMITED && !isStopped) {
            lastUsedNanos = clock.nanoTime();
            if (timer == null) {
                schedule(expiresNanos());
            }
        }
    }

    private long expiresNanos() {
        return expiresMillis > MAX_EXPIRES_NANOS / 1_000_000 ? MAX_EXPIRES_NANOS : expiresMillis * 1_000_000;
    }

    private void schedule(long delayNanos) {
        timer = executor.schedule(this::checkExpiry, delayNanos);
    }

    private void checkExpiry() {
        timer = null;
        if (!isUnused.getAsBoolean()) {
            return;
        }
        long remainingNanos = lastUsedNanos + expiresNanos() - clock.nanoTime();
        if (remainingNanos > 0) {
            schedule(remainingNanos);
        } else {
            schedule(REPEAT_NANOS);
            onExpired.run();
        }
    }

    /** Returns whether the queue is still expired, taking into account its idle time on the other nodes. */
    boolean confirm(long idleNanos) {
        if (expiresMillis == QueueSettings.UNLIMITED || isStopped || !isUnused.getAsBoolean()) {
            return false;
        }
        long now = clock.nanoTime();
        long minIdleNanos = Math.min(idleNanos, now - lastUsedNanos);
        if (minIdleNanos >= expiresNanos()) {
            return true;
        }
        lastUsedNanos = now - minIdleNanos;
        cancelTimer();
        schedule(expiresNanos() - minIdleNanos);
        return false;
    }

    /** Suspends expiry until {@link #start} is called. */
    void stop() {
        isStopped = true;
        cancelTimer();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
