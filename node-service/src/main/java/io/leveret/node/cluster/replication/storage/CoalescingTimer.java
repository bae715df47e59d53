package io.leveret.node.cluster.replication.storage;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Runs tasks within a maximum delay, using one timer for all queues of an event loop. Owned by the loop. */
public final class CoalescingTimer {
    private final SerialExecutor executor;
    private final LongSupplier delayNanos;

    /** Contains each task at most once. */
    private List<Task> scheduledTasks = new ArrayList<>();

    private @Nullable Cancellable timeout;

    CoalescingTimer(SerialExecutor executor, Duration maxDelay) {
        this(executor, maxDelay::toNanos);
    }

    /** @param delayNanos called each time that the timer starts */
    CoalescingTimer(SerialExecutor executor, LongSupplier delayNanos) {
        this.executor = executor;
        this.delayNanos = delayNanos;
    }

    /** A task that runs once per timer expiry, however often it was scheduled. */
    public final class Task {
        private final Runnable action;
        private boolean isScheduled;

        private Task(Runnable action) {
            this.action = action;
        }

        public void schedule() {
            if (!isScheduled) {
                isScheduled = true;
                if (scheduledTasks.isEmpty()) {
                    timeout = executor.schedule(CoalescingTimer.this::runAll, delayNanos.getAsLong());
                }
                scheduledTasks.add(this);
            }
        }
    }

    public Task newTask(Runnable action) {
        return new Task(action);
    }

    /** Runs the scheduled tasks without waiting for the delay. */
    void expireNow() {
        if (timeout != null) {
            timeout.cancel();
            runAll();
        }
    }

    private void runAll() {
        timeout = null;
        List<Task> dueTasks = scheduledTasks;
        scheduledTasks = new ArrayList<>();
        for (Task task : dueTasks) {
            task.isScheduled = false;
            task.action.run();
        }
    }
}
