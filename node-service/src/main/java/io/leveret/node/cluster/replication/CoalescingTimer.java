package io.leveret.node.cluster.replication;

import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs tasks after a delay at the latest, with one timer for all queues of an event loop. Owned by the loop. */
final class CoalescingTimer {
    private final SerialExecutor executor;
    private final long delayNanos;

    /** Bound: each task once. */
    private List<Task> scheduledTasks = new ArrayList<>();

    CoalescingTimer(SerialExecutor executor, Duration maxDelay) {
        this.executor = executor;
        this.delayNanos = maxDelay.toNanos();
    }

    /** Work that runs once, however often it was planned. */
    final class Task {
        private final Runnable action;
        private boolean isScheduled;

        private Task(Runnable action) {
            this.action = action;
        }

        void schedule() {
            if (!isScheduled) {
                isScheduled = true;
                if (scheduledTasks.isEmpty()) {
                    executor.schedule(CoalescingTimer.this::runAll, delayNanos);
                }
                scheduledTasks.add(this);
            }
        }
    }

    Task newTask(Runnable action) {
        return new Task(action);
    }

    private void runAll() {
        List<Task> dueTasks = scheduledTasks;
        scheduledTasks = new ArrayList<>();
        for (Task task : dueTasks) {
            task.isScheduled = false;
            task.action.run();
        }
    }
}
