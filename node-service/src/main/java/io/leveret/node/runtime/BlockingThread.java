package io.leveret.node.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs tasks sequentially on a dedicated thread, where they may block. The thread exits after a second of idleness,
 * because there may be thousands of instances. Thread-safe. The queue is unbounded, so callers must limit their tasks.
 */
public final class BlockingThread implements Executor, AutoCloseable {
    private final ThreadPoolExecutor pool;
    private final Consumer<Throwable> errorHandler;

    /** @param errorHandler called on the thread when a task throws; later tasks still run */
    public BlockingThread(String name, Consumer<Throwable> errorHandler) {
        this.errorHandler = errorHandler;
        this.pool = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new NamedThreadFactory(name));
        pool.allowCoreThreadTimeOut(true);
        // Drop tasks that are submitted after close.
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

    /** Stops accepting tasks. Queued tasks still run, but this does not wait for them. */
    @Override
    public void close() {
        pool.shutdown();
    }
}
