package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells when a queue was unused for its whole x-expires time: no consumer, no get, no declaration. A new leader starts
 * the time again, because it does not know when the queue was last used.
 *
 * <p>A use only reads the clock. There is one timer, which computes the time that is left when it fires.
 */
final class QueueExpiry {
    /**
     * An expiry is reported again after this time, because it may not have been confirmed.
     */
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

    /** Starts the time again. This also works after {@link #stop}. */
    void start() {
        isStopped = false;
        recordUse();
    }

    /** Sets the time. A change starts it again. */
    void configure(long newMillis) {
        if (newMillis != expiresMillis) {
            expiresMillis = newMillis;
            cancelTimer();
            recordUse();
        }
    }

    /** The queue is used now, or was used until now. */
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

    /** Takes the time since the last use that other nodes know of, and returns whether the queue has still expired. */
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

    /** Nothing expires until {@link #start}. */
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
