package io.leveret.node.runtime;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that runs one step of work after the other. After each step it waits as long as the step says, or until
 * {@link #ring} is called. Work that arrives during a step is handled by the next one, so bursts form batches without a
 * timer. Ringing a busy worker costs one atomic write; only a waiting one is woken.
 */
public final class Worker implements AutoCloseable {
    /** Returned by a step that has nothing to do until {@link #ring} is called. */
    public static final long UNTIL_RUNG = Long.MAX_VALUE;

    private static final int BUSY = 0;
    private static final int RUNG = 1;
    private static final int WAITING = 2;

    /** One step of work, on the thread of the worker. */
    @FunctionalInterface
    public interface Step {
        /** Does some work. Returns the maximum wait before the next step in nanoseconds; 0 for none. */
        long run();
    }

    private final AtomicInteger state = new AtomicInteger(BUSY);
    private final Step step;
    private final FaultHandler faults;
    private final Thread thread;
    private volatile boolean isClosed;

    private Worker(String name, Step step, FaultHandler faults) {
        this.step = step;
        this.faults = faults;
        this.thread = NamedThreadFactory.named("leveret-" + name, this::work);
    }

    /** Starts a worker. Its first step runs at once. */
    public static Worker start(String name, Step step, FaultHandler faults) {
        Worker worker = new Worker(name, step, faults);
        worker.thread.start();
        return worker;
    }

    /** Makes a step run soon. Any thread. */
    public void ring() {
        if (state.get() != RUNG && state.getAndSet(RUNG) == WAITING) {
            LockSupport.unpark(thread);
        }
    }

    /** Completes the running step, starts no other, and waits until the thread has ended. */
    @Override
    public void close() {
        isClosed = true;
        ring();
        boolean wasInterrupted = false;
        while (thread.isAlive() && Thread.currentThread() != thread) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @SuppressWarnings("IllegalCatch") // the last place to report an unexpected exception
    private void work() {
        try {
            while (!isClosed) {
                state.set(BUSY);
                await(step.run());
            }
        } catch (RuntimeException | Error e) {
            faults.fatal("unexpected error in thread " + thread.getName(), e);
        }
    }

    private void await(long nanosMax) {
        if (nanosMax <= 0 || !state.compareAndSet(BUSY, WAITING)) {
            return;
        }
        long end = System.nanoTime() + nanosMax;
        while (state.get() == WAITING && !isClosed) {
            if (nanosMax == UNTIL_RUNG) {
                LockSupport.park(this);
            } else {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return;
                }
                LockSupport.parkNanos(this, left);
            }
        }
    }
}
