package io.leveret.node.cluster.origin;

import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Polls a queue's leader until no dead letters are pending, or their number has stopped falling. Not thread-safe; each
 * poll starts after the previous one has completed.
 */
final class DeadLetterDrain {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** How long a deletion waits for a target that is down or full, or for a silent leader. */
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** How long it also waits for the queue's own commit, which may take the removal of a dead mirror. */
    private static final long COMMIT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    /** The commit is stalled if the number of uncommitted dead letters has not fallen for this long. */
    private static final long COMMIT_STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final QueueHandle queue;
    private final SerialExecutor timers;
    private final NodeClock clock;
    private final CompletableFuture<Long> remaining = new CompletableFuture<>();

    private long lowestCount = Long.MAX_VALUE;
    private long lastCount;
    private long lastProgressNanos;
    private long startNanos;
    private long lastUncommittedCount;
    private long lastCommitNanos;

    DeadLetterDrain(QueueHandle queue, SerialExecutor timers, NodeClock clock) {
        this.queue = queue;
        this.timers = timers;
        this.clock = clock;
    }

    /** Implements {@link QueueHandle#drainDeadLetters}. */
    CompletionStage<Long> start() {
        startNanos = clock.nanoTime();
        lastProgressNanos = startNanos;
        lastCommitNanos = startNanos;
        poll();
        return remaining;
    }

    private void poll() {
        queue.statistics().thenAcceptAsync(this::onStatistics, timers);
    }

    /** @param statistics null if the leader has not responded, which counts as a lack of progress */
    private void onStatistics(@Nullable QueueStatistics statistics) {
        long now = clock.nanoTime();
        if (statistics != null) {
            lastCount = statistics.pendingDeadLetters();
            if (lastCount < lowestCount) {
                lowestCount = lastCount;
                lastProgressNanos = now;
            }
            long uncommitted = statistics.uncommittedDeadLetters();
            if (uncommitted == 0 || uncommitted < lastUncommittedCount) {
                lastCommitNanos = now;
            } else if (now - lastCommitNanos >= COMMIT_STALL_NANOS && now - startNanos < COMMIT_TIMEOUT_NANOS) {
                lastProgressNanos = now;
            }
            lastUncommittedCount = uncommitted;
        }
        if (lowestCount == 0 || queue.isDeleted()) {
            remaining.complete(0L);
        } else if (now - lastProgressNanos >= STALL_TIMEOUT_NANOS) {
            remaining.complete(lastCount);
        } else {
            timers.schedule(this::poll, POLL_NANOS);
        }
    }
}
