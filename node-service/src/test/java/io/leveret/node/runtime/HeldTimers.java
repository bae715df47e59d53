package io.leveret.node.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** An executor that records its timers. They run when the test says so, and optionally also by themselves. */
public final class HeldTimers implements SerialExecutor {
    /** The timers that were set and not cancelled. If timers also run by themselves: all that were ever set. */
    public final Queue<Timer> held = new ConcurrentLinkedQueue<>();

    private final SerialExecutor loop;
    private final boolean isRunning;

    /** One recorded timer. */
    public record Timer(Runnable task, long nanos) {}

    /**
     * Wraps an executor.
     *
     * @param isRunning whether timers also run by themselves
     */
    public HeldTimers(SerialExecutor loop, boolean isRunning) {
        this.loop = loop;
        this.isRunning = isRunning;
    }

    @Override
    public boolean inExecutor() {
        return loop.inExecutor();
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void atEndOfBatch(Runnable task) {
        loop.atEndOfBatch(task);
    }

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
        Timer timer = new Timer(task, delayNanos);
        held.add(timer);
        return isRunning ? loop.schedule(task, delayNanos) : () -> held.remove(timer);
    }
}
