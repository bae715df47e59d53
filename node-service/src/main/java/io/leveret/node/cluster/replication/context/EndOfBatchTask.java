package io.leveret.node.cluster.replication.context;

import io.leveret.node.runtime.SerialExecutor;

/** Runs a task once at the end of the executor's batch, however often it is scheduled. Owned by the executor. */
public final class EndOfBatchTask {
    private final SerialExecutor executor;
    private final Runnable task;
    private final Runnable runner = this::run;
    private boolean isScheduled;

    public EndOfBatchTask(SerialExecutor executor, Runnable task) {
        this.executor = executor;
        this.task = task;
    }

    public void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            executor.atEndOfBatch(runner);
        }
    }

    private void run() {
        isScheduled = false;
        task.run();
    }
}
