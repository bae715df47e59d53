package io.leveret.node.runtime;

import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time, in submission order. Each task sees the effects of the earlier ones. Each mutable object is
 * owned by one such executor, and only accessed by its tasks. In production the executor is an event loop, so tasks
 * must not block. Event loops batch their work and never spin, because CPU time matters more here than latency.
 */
public interface SerialExecutor extends Executor {
    /** Whether the current thread is running a task of this executor. */
    boolean inExecutor();

    /** Runs the task inline if called from this executor, and submits it otherwise. */
    default void run(Runnable task) {
        if (inExecutor()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /** The underlying event loop. Components on the same loop may call each other directly. */
    default SerialExecutor loop() {
        return this;
    }

    /** Wraps a task in this executor's error handling, for use by another executor that forwards tasks in batches. */
    default Runnable withErrorHandling(Runnable task) {
        return task;
    }

    /**
     * Runs the task once at the end of the current batch, before the executor waits for more work. A batch is one
     * socket read, or one group of submitted tasks. This batches flushes, confirms and acks without a timer. Must be
     * called from this executor.
     */
    void atEndOfBatch(Runnable task);

    /**
     * Submits the task to another executor, together with the current batch's other tasks for that executor, so that
     * its thread is woken only once. Tasks for the same target keep their order. Must be called from this executor.
     */
    default void handOver(SerialExecutor target, Runnable task) {
        target.execute(task);
    }

    /** Runs the task inline if the target is on the same event loop, and otherwise {@linkplain #handOver hands it over}. */
    default void runOn(SerialExecutor target, Runnable task) {
        if (loop() == target.loop()) {
            target.run(task);
        } else {
            handOver(target, task);
        }
    }

    Cancellable schedule(Runnable task, long delayNanos);

    /** @throws IllegalStateException if called from another thread, which is a bug */
    default void assertInExecutor() {
        if (!inExecutor()) {
            throw new IllegalStateException("called outside the owner of this state");
        }
    }
}
