package io.leveret.node.runtime;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the tasks of one part of the node, such as a queue, on an event loop that many parts share. A task that throws
 * has broken an invariant of this part alone: the part is told, and the loop goes on. Any thread may submit tasks.
 */
public final class IsolatingExecutor implements SerialExecutor {
    private final SerialExecutor loop;
    private final Consumer<Throwable> broken;

    /** @param broken told of each fault, on the loop; it takes the part out of service */
    public IsolatingExecutor(SerialExecutor loop, Consumer<Throwable> broken) {
        this.loop = loop;
        this.broken = broken;
    }

    @Override
    public SerialExecutor loop() {
        return loop;
    }

    /** Runs the task now. Called on the loop. */
    @SuppressWarnings("IllegalCatch") // an executor edge: here a fault of one part ends
    public void call(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            broken.accept(e);
        }
    }

    /** The answer of the part, or the other one if it breaks. Called on the loop. */
    @SuppressWarnings("IllegalCatch") // an executor edge: here a fault of one part ends
    public <T> T ask(Supplier<T> question, T otherwise) {
        try {
            return question.get();
        } catch (RuntimeException | StackOverflowError | AssertionError | LinkageError e) {
            broken.accept(e);
            return otherwise;
        }
    }

    @Override
    public Runnable contained(Runnable task) {
        return () -> call(task);
    }

    @Override
    public boolean isInside() {
        return loop.isInside();
    }

    @Override
    public void run(Runnable task) {
        if (loop.isInside()) {
            call(task);
        } else {
            execute(task);
        }
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(contained(task));
    }

    @Override
    public void atEndOfBatch(Runnable task) {
        loop.atEndOfBatch(contained(task));
    }

    @Override
    public void handOver(SerialExecutor to, Runnable task) {
        loop.handOver(to, task);
    }

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        return loop.schedule(contained(task), delayNanos);
    }
}
