package io.leveret.node.runtime;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A few named threads for long work that must not run on an event loop. The number of waiting tasks is limited. */
public final class WorkerPool implements Executor, AutoCloseable {
    private final ThreadPoolExecutor pool;

    /**
     * Creates the threads.
     *
     * @param name part of the names of the threads
     * @param maxQueuedTasks maximum number of waiting tasks; further ones fail with
     *     {@link java.util.concurrent.RejectedExecutionException}
     */
    public WorkerPool(String name, int threadCount, int maxQueuedTasks) {
        pool = new ThreadPoolExecutor(
                threadCount,
                threadCount,
                1,
                TimeUnit.MINUTES,
                new ArrayBlockingQueue<>(maxQueuedTasks),
                new NamedThreadFactory(name));
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Accepts no new tasks and drops the waiting ones. */
    @Override
    public void close() {
        pool.shutdownNow();
    }
}
