package io.leveret.node.bridge;

import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a blocking task periodically, with pauses that are several times as long as the task. Thread-safe. */
public final class PeriodicTaskRunner {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
    private static final long MIN_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int PAUSE_FACTOR = 4;

    private final SerialExecutor timers;
    private final NodeClock clock;
    private final BlockingThread thread = new BlockingThread("bridge-rounds", this::onUncaughtException);
    private volatile Supplier<List<String>> task = List::of;
    private volatile List<String> errors = List.of();
    private volatile long nextRunNanos;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    PeriodicTaskRunner(SerialExecutor timers, NodeClock clock) {
        this.timers = timers;
        this.clock = clock;
        this.nextRunNanos = clock.nanoTime();
    }

    /** Sets the task to run, which returns one message for each error. */
    public void setTask(Supplier<List<String>> newTask) {
        task = newTask;
    }

    /** Starts the schedule. {@code isEnabled} is evaluated on the timer executor before each run. */
    void start(BooleanSupplier isEnabled) {
        timers.schedule(
                () -> {
                    if (!isEnabled.getAsBoolean()) {
                        errors = List.of();
                    } else if (clock.nanoTime() - nextRunNanos >= 0 && isRunning.compareAndSet(false, true)) {
                        thread.execute(() -> {
                            runNow();
                            isRunning.set(false);
                        });
                    }
                    start(isEnabled);
                },
                MIN_PAUSE_NANOS);
    }

    /** Runs the task on the calling thread, after any run that is in progress. */
    public synchronized List<String> runNow() {
        long startNanos = clock.nanoTime();
        errors = task.get();
        long endNanos = clock.nanoTime();
        nextRunNanos = endNanos + PAUSE_FACTOR * (endNanos - startNanos);
        return errors;
    }

    /** Returns the errors of the last run. */
    public List<String> errors() {
        return errors;
    }

    private void onUncaughtException(Throwable cause) {
        LOG.error("migration: definition sync failed unexpectedly", cause);
        errors = List.of(FaultIsolation.describe(cause));
        isRunning.set(false);
    }

    void close() {
        thread.close();
    }
}
