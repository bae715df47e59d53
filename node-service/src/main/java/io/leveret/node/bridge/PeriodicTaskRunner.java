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

/** Repeats blocking work, with pauses that are long beside its duration. Any thread. */
public final class PeriodicTaskRunner {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTaskRunner.class);
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
    private static final int PAUSE_PER_WORK = 4;

    private final SerialExecutor timers;
    private final NodeClock clock;
    private final BlockingThread thread = new BlockingThread("bridge-rounds", this::broken);
    private volatile Supplier<List<String>> work = List::of;
    private volatile List<String> faults = List.of();
    private volatile long due;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    PeriodicTaskRunner(SerialExecutor timers, NodeClock clock) {
        this.timers = timers;
        this.clock = clock;
        this.due = clock.nanoTime();
    }

    /** @param round returns what it could not do, one sentence each */
    public void repeat(Supplier<List<String>> round) {
        work = round;
    }

    /** @param isWanted asked on the executor of the timers before each round */
    void start(BooleanSupplier isWanted) {
        timers.schedule(
                () -> {
                    if (!isWanted.getAsBoolean()) {
                        faults = List.of();
                    } else if (clock.nanoTime() - due >= 0 && isBusy.compareAndSet(false, true)) {
                        thread.execute(() -> {
                            runNow();
                            isBusy.set(false);
                        });
                    }
                    start(isWanted);
                },
                PAUSE_NANOS_MIN);
    }

    /** Runs a round on the calling thread, after the one that is under way. */
    public synchronized List<String> runNow() {
        long begin = clock.nanoTime();
        faults = work.get();
        long end = clock.nanoTime();
        due = end + PAUSE_PER_WORK * (end - begin);
        return faults;
    }

    /** What the last round could not do. */
    public List<String> faults() {
        return faults;
    }

    private void broken(Throwable cause) {
        LOG.error("migration: definition sync failed unexpectedly", cause);
        faults = List.of(FaultIsolation.reason(cause));
        isBusy.set(false);
    }

    void close() {
        thread.close();
    }
}
