package io.leveret.node.broker.deadletter;

import io.leveret.model.Backoff;
import io.leveret.node.broker.diagnosis.DeadLetterBlockage;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The flow control between a source queue and one target of its dead letters. After a refusal it backs off, and then
 * probes with a single dead letter. Each confirm widens the window again. Owned by the source queue's executor.
 */
final class TargetQueue {
    private static final Backoff BACKOFF_NANOS =
            new Backoff(TimeUnit.MILLISECONDS.toNanos(20), TimeUnit.SECONDS.toNanos(2));

    final QueueHandle handle;

    /** The dead letters that were routed to this queue, and have yet to be sent or resent. */
    final WaitingList waiting = new WaitingList(this::capacity);

    /** Whether its last refusal was due to a length limit. */
    boolean isFull;

    private int inFlightCount;
    private long window = Integer.MAX_VALUE;
    private long retries;
    private boolean isBackingOff;
    private @Nullable QueueStatistics statistics;
    private boolean isFetchingStatistics;

    TargetQueue(QueueHandle handle) {
        this.handle = handle;
    }

    /** Returns how many dead letters may be sent now. Those for a deleted queue are routed again. */
    long capacity() {
        if (isBackingOff) {
            return 0;
        } else if (handle.isDeleted()) {
            return hasInFlight() ? 0 : Integer.MAX_VALUE; // those in flight come back first
        }
        return handle.hasLeader() ? (handle.isStalled() ? 1 : window) - inFlightCount : 0;
    }

    /** Whether the dead letter may be sent now, without overtaking one that waits. */
    boolean admits(MessageId id) {
        return capacity() > 0 && !waiting.hasBefore(id);
    }

    boolean hasInFlight() {
        return inFlightCount > 0;
    }

    boolean isIdle() {
        return inFlightCount == 0 && waiting.isEmpty();
    }

    /** Returns why dead letters wait for this queue, or null if it takes them. */
    DeadLetterBlockage.@Nullable Kind blockage() {
        if (isIdle() || handle.isDeleted()) {
            return null;
        } else if (!handle.hasLeader() || handle.isStalled()) {
            return DeadLetterBlockage.Kind.TARGET_UNAVAILABLE;
        } else if (retries == 0) {
            return null;
        }
        return isFull ? DeadLetterBlockage.Kind.TARGET_FULL : DeadLetterBlockage.Kind.TARGET_UNAVAILABLE;
    }

    void onSent() {
        inFlightCount++;
    }

    void onConfirmed() {
        statistics = null;
        onCompleted();
    }

    void onCompleted() {
        inFlightCount--;
        if (!isBackingOff) {
            window++;
            retries = 0;
        }
    }

    /** Called when a dead letter was sent behind a refused one. It is sent again once nothing is in flight. */
    void onOutOfOrder() {
        inFlightCount--;
        window = 1;
    }

    /**
     * Interprets a refusal without a reason, which occurs during an upgrade from 1.3.0. Returns whether the length that
     * the queue reported after an earlier one leaves no capacity for the message, and requests the length again.
     */
    boolean checkFull(QueueSettings settings, int bodyBytes, SerialExecutor executor) {
        if (!settings.mayRefusePublishes()) {
            return false;
        }
        if (!isFetchingStatistics) {
            isFetchingStatistics = true;
            handle.statistics()
                    .whenComplete((fetched, failure) -> executor.execute(() -> {
                        isFetchingStatistics = false;
                        statistics = fetched;
                    }));
        }
        QueueStatistics known = statistics;
        return known != null
                && !settings.allows(
                        known.ready() + known.retries().count() + 1,
                        known.readyBytes() + known.retries().bytes() + bodyBytes);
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
                    BACKOFF_NANOS.delay(retries++));
        }
    }
}
