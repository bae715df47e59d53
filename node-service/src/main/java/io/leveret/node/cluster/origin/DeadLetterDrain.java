package io.leveret.node.cluster.origin;

import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Polls a queue's leader until no dead letters are pending, or their number has stopped falling. Not thread-safe; each
 * poll starts after the previous one has completed.
 */
final class DeadLetterDrain {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** How long a deletion waits for a target that is down or full. */
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final QueueHandle queue;
    private final SerialExecutor timers;
    private final NodeClock clock;
    private final CompletableFuture<Long> remaining = new CompletableFuture<>();

    private long lowestCount = Long.MAX_VALUE;
    private long lastProgressNanos;

    DeadLetterDrain(QueueHandle queue, SerialExecutor timers, NodeClock clock) {
        this.queue = queue;
        this.timers = timers;
        this.clock = clock;
    }

    /** Implements {@link QueueHandle#drainDeadLetters}. */
    CompletionStage<Long> start() {
        poll();
        return remaining;
    }

    private void poll() {
        queue.statistics().thenAcceptAsync(stats -> onCount(stats == null ? 0 : stats.pendingDeadLetters()), timers);
    }

    private void onCount(long count) {
        long now = clock.nanoTime();
        if (count < lowestCount) {
            lowestCount = count;
            lastProgressNanos = now;
        }
        if (count == 0 || now - lastProgressNanos >= STALL_TIMEOUT_NANOS) {
            remaining.complete(count);
        } else {
            timers.schedule(this::poll, POLL_NANOS);
        }
    }
}
