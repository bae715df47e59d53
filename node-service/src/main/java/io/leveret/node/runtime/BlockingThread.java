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
    private final ThreadPoolExecutor thread;
    private final Consumer<Throwable> broken;

    /**
     * @param name part of the thread's name
     * @param broken told on this thread when a task has thrown; further tasks run
     */
    public BlockingThread(String name, Consumer<Throwable> broken) {
        this.broken = broken;
        this.thread = new ThreadPoolExecutor(
                1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new NamedThreadFactory(name));
        thread.allowCoreThreadTimeOut(true);
        // A task that comes after the end is dropped.
        thread.setRejectedExecutionHandler((task, executor) -> {});
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(() -> run(task));
    }

    private void run(Runnable task) {
        Throwable fault = FaultIsolation.faultOf(task);
        if (fault != null) {
            broken.accept(fault);
        }
    }

    /** Accepts no more tasks. Those that wait still run. Does not wait for them. */
    @Override
    public void close() {
        thread.shutdown();
    }
}
