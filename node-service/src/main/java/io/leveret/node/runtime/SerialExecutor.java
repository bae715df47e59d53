package io.leveret.node.runtime;

import java.util.concurrent.Executor;

/**
 * Runs tasks one after the other, in the order in which they were submitted. Each task sees the effects of the earlier
 * ones. Each mutable object belongs to one such executor, and only its tasks access the object. In production the
 * executor is an event loop, so no task may block.
 */
public interface SerialExecutor extends Executor {
    /** Whether the current thread is running a task of this executor. */
    boolean inExecutor();

    /** Runs the task at once when called inside this executor, else submits it. */
    default void run(Runnable task) {
        if (inExecutor()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /** What really runs the tasks. Parts with the same loop may call each other instead of submitting tasks. */
    default SerialExecutor loop() {
        return this;
    }

    /** The task with the care that this executor takes of its faults, for an executor that passes on many at once. */
    default Runnable withErrorHandling(Runnable task) {
        return task;
    }

    /**
     * Runs the task once at the end of the current batch, before the executor waits for more work. A batch is one read
     * from a socket, or one batch of submitted tasks. Called inside. Flushes, confirms and acknowledgements are batched
     * with this, without a timer.
     */
    void atEndOfBatch(Runnable task);

    /**
     * Submits the task to another executor, together with all other tasks for it from the current batch. So many tasks
     * wake the other thread once. Called inside. Tasks from this executor to that one keep their order.
     */
    default void handOver(SerialExecutor target, Runnable task) {
        target.execute(task);
    }

    /** Runs the task on this executor after a delay. */
    Cancellable schedule(Runnable task, long delayNanos);

    /** @throws IllegalStateException when called from another thread, which is a bug */
    default void assertInExecutor() {
        if (!inExecutor()) {
            throw new IllegalStateException("called outside the owner of this state");
        }
    }
}
