package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The flow control between a source queue and one target of its dead letters. After a refusal it backs off, and then
 * probes with a single dead letter. Each confirm widens the window again. Owned by the source queue's executor.
 */
final class TargetQueue {
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);

    final QueueHandle handle;

    /** The number of dead letters that were routed to this queue, and have yet to be sent or resent. */
    long waitingCount;

    private int inFlightCount;
    private long window = Integer.MAX_VALUE;
    private long backoffNanos = MIN_BACKOFF_NANOS;
    private boolean isBackingOff;

    TargetQueue(QueueHandle handle) {
        this.handle = handle;
    }

    /** Returns how many dead letters may be sent now. Those for a deleted queue are routed again. */
    long capacity() {
        if (isBackingOff) {
            return 0;
        } else if (handle.isDeleted()) {
            return Integer.MAX_VALUE;
        }
        return handle.hasLeader() ? (handle.isStalled() ? 1 : window) - inFlightCount : 0;
    }

    boolean hasInFlight() {
        return inFlightCount > 0;
    }

    boolean isIdle() {
        return inFlightCount == 0 && waitingCount == 0;
    }

    void onSent() {
        inFlightCount++;
    }

    void onCompleted() {
        inFlightCount--;
        if (!isBackingOff) {
            window++;
            backoffNanos = MIN_BACKOFF_NANOS;
        }
    }

    /** Called when a dead letter must be sent again. {@code onRetry} runs when the backoff ends. */
    void onFailed(SerialExecutor executor, Runnable onRetry) {
        inFlightCount--;
        window = 1;
        if (!isBackingOff) {
            isBackingOff = true;
            executor.schedule(
                    () -> {
                        isBackingOff = false;
                        onRetry.run();
                    },
                    backoffNanos);
            backoffNanos = Math.min(MAX_BACKOFF_NANOS, 2 * backoffNanos);
        }
    }
}
