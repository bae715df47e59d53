package io.leveret.node.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs tasks one after the other on a thread of its own, where they may block. After a second without work the thread
 * ends, because there may be thousands of owners. Any thread may submit tasks. Those that submit must bound how many wait.
 */
public final class BlockingThread implements Executor, AutoCloseable {
    private final ThreadPoolExecutor pool;
    private final Consumer<Throwable> errorHandler;

    /**
     * @param name part of the thread's name
     * @param errorHandler told on this thread when a task has thrown; further tasks run
     */
    public BlockingThread(String name, Consumer<Throwable> errorHandler) {
        this.errorHandler = errorHandler;
        this.pool = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new NamedThreadFactory(name));
        pool.allowCoreThreadTimeOut(true);
        // A task that comes after the end is dropped.
        pool.setRejectedExecutionHandler((task, executor) -> {});
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> run(task));
    }

    private void run(Runnable task) {
        Throwable failure = FaultIsolation.runCatching(task);
        if (failure != null) {
            errorHandler.accept(failure);
        }
    }

    /** Accepts no more tasks. Those that wait still run. Does not wait for them. */
    @Override
    public void close() {
        pool.shutdown();
    }
}
