package io.leveret.node.runtime;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that runs a step function in a loop. After each step it waits for the delay that the step returned, or until
 * {@link #wakeUp} is called. Work that arrives during a step is handled by the next one, so bursts are batched without
 * a timer. Signalling a busy worker costs one atomic write; only a waiting worker is unparked.
 */
public final class Worker implements AutoCloseable {
    /** Returned by a step that has nothing to do until {@link #wakeUp} is called. */
    public static final long UNTIL_WOKEN = Long.MAX_VALUE;

    private static final int BUSY = 0;
    private static final int SIGNALLED = 1;
    private static final int WAITING = 2;

    @FunctionalInterface
    public interface Step {
        /** Does some work, and returns the maximum delay before the next step, in nanoseconds; 0 for none. */
        long run();
    }

    private final AtomicInteger state = new AtomicInteger(BUSY);
    private final Step step;
    private final FaultHandler faultHandler;
    private final Thread thread;
    private volatile boolean isClosed;

    private Worker(String name, Step step, FaultHandler faultHandler) {
        this.step = step;
        this.faultHandler = faultHandler;
        this.thread = NamedThreadFactory.newDaemonThread("leveret-" + name, this::runLoop);
    }

    /** Starts a worker, which runs its first step immediately. */
    public static Worker start(String name, Step step, FaultHandler faultHandler) {
        Worker worker = new Worker(name, step, faultHandler);
        worker.thread.start();
        return worker;
    }

    /** Requests another step as soon as possible. May be called from any thread. */
    public void wakeUp() {
        if (state.get() != SIGNALLED && state.getAndSet(SIGNALLED) == WAITING) {
            LockSupport.unpark(thread);
        }
    }

    /** Lets the current step finish, and waits for the thread to exit. */
    @Override
    public void close() {
        isClosed = true;
        wakeUp();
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

    @SuppressWarnings("IllegalCatch") // last-resort handler for unexpected exceptions
    private void runLoop() {
        try {
            while (!isClosed) {
                state.set(BUSY);
                await(step.run());
            }
        } catch (RuntimeException | Error e) {
            faultHandler.onFatalError("unexpected error in thread " + thread.getName(), e);
        }
    }

    private void await(long timeoutNanos) {
        if (timeoutNanos <= 0 || !state.compareAndSet(BUSY, WAITING)) {
            return;
        }
        long deadlineNanos = System.nanoTime() + timeoutNanos;
        while (state.get() == WAITING && !isClosed) {
            if (timeoutNanos == UNTIL_WOKEN) {
                LockSupport.park(this);
            } else {
                long remainingNanos = deadlineNanos - System.nanoTime();
                if (remainingNanos <= 0) {
                    return;
                }
                LockSupport.parkNanos(this, remainingNanos);
            }
        }
    }
}
