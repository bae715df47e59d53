package io.leveret.node.runtime;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the tasks of one component, such as a queue, on a shared event loop. An exception only affects that component:
 * it is passed to an error handler, and the loop keeps running. Tasks may be submitted from any thread.
 */
public final class IsolatingExecutor implements SerialExecutor {
    private final SerialExecutor loop;
    private final Consumer<Throwable> errorHandler;

    /** @param errorHandler called on the loop for each uncaught exception; it should shut down the component */
    public IsolatingExecutor(SerialExecutor loop, Consumer<Throwable> errorHandler) {
        this.loop = loop;
        this.errorHandler = errorHandler;
    }

    @Override
    public SerialExecutor loop() {
        return loop;
    }

    /** Runs the task immediately. Must be called on the loop. */
    @SuppressWarnings("IllegalCatch") // executor boundary: isolates the failure of one component
    public void runIsolated(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            errorHandler.accept(e);
        }
    }

    /** Returns the supplier's result, or the fallback if it throws. Must be called on the loop. */
    @SuppressWarnings("IllegalCatch") // executor boundary: isolates the failure of one component
    public <T> T callIsolated(Supplier<T> supplier, T fallback) {
        try {
            return supplier.get();
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            errorHandler.accept(e);
            return fallback;
        }
    }

    @Override
    public Runnable withErrorHandling(Runnable task) {
        return () -> runIsolated(task);
    }

    @Override
    public boolean inExecutor() {
        return loop.inExecutor();
    }

    @Override
    public void run(Runnable task) {
        if (loop.inExecutor()) {
            runIsolated(task);
        } else {
            execute(task);
        }
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(withErrorHandling(task));
    }

    @Override
    public void atEndOfBatch(Runnable task) {
        loop.atEndOfBatch(withErrorHandling(task));
    }

    @Override
    public void handOver(SerialExecutor target, Runnable task) {
        loop.handOver(target, task);
    }

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        return loop.schedule(withErrorHandling(task), delayNanos);
    }
}
