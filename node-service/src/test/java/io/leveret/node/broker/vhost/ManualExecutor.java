package io.leveret.node.broker.vhost;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;

/** Runs tasks at once, and keeps scheduled ones until the test runs them. */
record ManualExecutor(List<Runnable> scheduled) implements SerialExecutor {
    @Override
    public boolean inExecutor() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public void atEndOfBatch(Runnable task) {
        task.run();
    }

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        scheduled.add(task);
        return () -> scheduled.remove(task);
    }
}
