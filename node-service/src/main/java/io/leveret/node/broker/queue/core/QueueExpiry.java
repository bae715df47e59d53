package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.core.ServingState.Operation;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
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
    private final ServingState serving;
    private final ConsumerRegistry consumers;
    private final Runnable onExpired;
    private long expiresMillis = QueueSettings.UNLIMITED;
    private long lastUsedNanos;
    private @Nullable Cancellable timer;

    QueueExpiry(LeaderDependencies deps, ConsumerRegistry consumers) {
        this.executor = deps.executor();
        this.clock = deps.clock();
        this.serving = deps.serving();
        this.consumers = consumers;
        this.onExpired = deps.deletionListener()::onExpired;
        serving.watch(Operation.IDLE, this::recordUse);
    }

    private boolean isUnused() {
        return consumers.count() == 0 && serving.allows(Operation.IDLE);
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
        if (expiresMillis != QueueSettings.UNLIMITED && serving.allows(Operation.IDLE)) {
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
        if (!isUnused()) {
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
        if (expiresMillis == QueueSettings.UNLIMITED || !isUnused()) {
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

    void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
