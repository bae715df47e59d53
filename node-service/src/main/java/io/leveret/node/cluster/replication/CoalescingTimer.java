package io.leveret.node.cluster.replication;

import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs tasks after a delay at the latest, with one timer for all queues of an event loop. Owned by the loop. */
final class CoalescingTimer {
    private final SerialExecutor executor;
    private final long nanos;

    /** Bound: each task once. */
    private List<Task> planned = new ArrayList<>();

    CoalescingTimer(SerialExecutor executor, Duration longest) {
        this.executor = executor;
        this.nanos = longest.toNanos();
    }

    /** Work that runs once, however often it was planned. */
    final class Task {
        private final Runnable work;
        private boolean isPlanned;

        private Task(Runnable work) {
            this.work = work;
        }

        void plan() {
            if (!isPlanned) {
                isPlanned = true;
                if (planned.isEmpty()) {
                    executor.schedule(CoalescingTimer.this::runAll, nanos);
                }
                planned.add(this);
            }
        }
    }

    Task task(Runnable work) {
        return new Task(work);
    }

    private void runAll() {
        List<Task> due = planned;
        planned = new ArrayList<>();
        for (Task each : due) {
            each.isPlanned = false;
            each.work.run();
        }
    }
}
