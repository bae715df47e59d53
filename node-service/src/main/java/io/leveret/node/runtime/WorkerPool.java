package io.leveret.node.runtime;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A small pool of named threads with a bounded queue, for long-running work that must not run on an event loop. */
public final class WorkerPool implements Executor, AutoCloseable {
    private final ThreadPoolExecutor pool;

    /**
     * Tasks beyond {@code maxQueuedTasks}, and those after {@link #close}, fail with a
     * {@link RejectedExecutionException} whose message can be shown to users.
     */
    public WorkerPool(String name, int threadCount, int maxQueuedTasks) {
        pool = new ThreadPoolExecutor(
                threadCount,
                threadCount,
                1,
                TimeUnit.MINUTES,
                new ArrayBlockingQueue<>(maxQueuedTasks),
                new NamedThreadFactory(name),
                (task, executor) -> {
                    throw new RejectedExecutionException(
                            executor.isShutdown()
                                    ? "the node is stopping"
                                    : "the thread pool '" + name + "' is at its limit of " + maxQueuedTasks
                                            + " queued tasks");
                });
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Stops accepting tasks, and drops those that are queued. */
    @Override
    public void close() {
        pool.shutdownNow();
    }
}
