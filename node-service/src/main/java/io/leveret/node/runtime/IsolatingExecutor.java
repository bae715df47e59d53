package io.leveret.node.runtime;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the tasks of one part of the node, such as a queue, on an event loop that many parts share. A task that throws
 * has broken an invariant of this part alone: the part is told, and the loop goes on. Any thread may submit tasks.
 */
public final class IsolatingExecutor implements SerialExecutor {
    private final SerialExecutor loop;
    private final Consumer<Throwable> errorHandler;

    /** @param errorHandler told of each fault, on the loop; it takes the part out of service */
    public IsolatingExecutor(SerialExecutor loop, Consumer<Throwable> errorHandler) {
        this.loop = loop;
        this.errorHandler = errorHandler;
    }

    @Override
    public SerialExecutor loop() {
        return loop;
    }

    /** Runs the task now. Called on the loop. */
    @SuppressWarnings("IllegalCatch") // an executor edge: here a fault of one part ends
    public void runIsolated(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            errorHandler.accept(e);
        }
    }

    /** The answer of the part, or the other one if it breaks. Called on the loop. */
    @SuppressWarnings("IllegalCatch") // an executor edge: here a fault of one part ends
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
