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
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long NANOS_MAX = Long.MAX_VALUE / 4;

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final BooleanSupplier isUnused;
    private final Runnable expired;
    private long expiresMillis = QueueSettings.UNLIMITED;
    private long usedAtNanos;
    private boolean isStopped = true;
    private @Nullable Cancellable timer;

    QueueExpiry(SerialExecutor executor, NodeClock clock, BooleanSupplier isUnused, Runnable expired) {
        this.executor = executor;
        this.clock = clock;
        this.isUnused = isUnused;
        this.expired = expired;
    }

    /** Starts the time again. This also works after {@link #stop}. */
    void start() {
        isStopped = false;
        used();
    }

    /** Sets the time. A change starts it again. */
    void configure(long newMillis) {
        if (newMillis != expiresMillis) {
            expiresMillis = newMillis;
            cancel();
            used();
        }
    }

    /** The queue is used now, or was used until now. */
    void used() {
        if (expiresMillis != QueueSettings.UNLIMITED && !isStopped) {
            usedAtNanos = clock.nanoTime();
            if (timer == null) {
                schedule(expiresNanos());
            }
        }
    }

    private long expiresNanos() {
        return expiresMillis > NANOS_MAX / 1_000_000 ? NANOS_MAX : expiresMillis * 1_000_000;
    }

    private void schedule(long delayNanos) {
        timer = executor.schedule(this::look, delayNanos);
    }

    private void look() {
        timer = null;
        if (!isUnused.getAsBoolean()) {
            return;
        }
        long left = usedAtNanos + expiresNanos() - clock.nanoTime();
        if (left > 0) {
            schedule(left);
        } else {
            schedule(AGAIN_NANOS);
            expired.run();
        }
    }

    /** Takes the time since the last use that other nodes know of, and returns whether the queue has still expired. */
    boolean confirm(long idleNanos) {
        if (expiresMillis == QueueSettings.UNLIMITED || isStopped || !isUnused.getAsBoolean()) {
            return false;
        }
        long now = clock.nanoTime();
        long idle = Math.min(idleNanos, now - usedAtNanos);
        if (idle >= expiresNanos()) {
            return true;
        }
        usedAtNanos = now - idle;
        cancel();
        schedule(expiresNanos() - idle);
        return false;
    }

    /** Nothing expires until {@link #start}. */
    void stop() {
        isStopped = true;
        cancel();
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
