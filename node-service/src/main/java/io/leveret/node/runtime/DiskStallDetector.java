package io.leveret.node.runtime;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a stalled disk, on which operations block without succeeding or failing. Callers report the start and end of
 * each operation, and a monitor thread, which never uses the disk, checks for operations that take too long.
 *
 * <pre>
 * healthy ── an operation takes longer than the deadline ──► stalled
 * healthy ◄── for a fifth of the deadline, no operation has taken longer than a tenth of it ── stalled
 * </pre>
 *
 * <p>The recovery threshold is much lower than the deadline, so that the state does not flap on a very slow disk.
 * Thread-safe. Tracks at most one operation per thread that uses the disk.
 */
public final class DiskStallDetector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskStallDetector.class);
    private static final int CHECKS_PER_DEADLINE = 50;
    private static final int SLOW_THRESHOLD_DIVISOR = 10;
    private static final int RECOVERY_PERIOD_DIVISOR = 5;
    private static final long NOT_YET_SEEN = -1;

    /** Notified of state changes on the monitor thread. Must not block or use the disk. */
    @FunctionalInterface
    public interface Listener {
        void onStallChanged(boolean isStalled);
    }

    public final class Operation {
        private final String name;
        private final String file;
        /** Accessed only by the monitor thread. */
        private long firstSeenNanos = NOT_YET_SEEN;

        private Operation(String name, String file) {
            this.name = name;
            this.file = file;
        }

        /** Marks the operation as finished, whether it succeeded or failed. */
        public void end() {
            inFlight.remove(this);
        }
    }

    private final NodeClock clock;
    private final long deadlineNanos;
    private final long intervalNanos;
    private final Set<Operation> inFlight = ConcurrentHashMap.newKeySet();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean isStalled;
    private volatile @Nullable Worker worker;
    /** Elapsed time, excluding pauses of the whole process, which must not be mistaken for a disk stall. */
    private long runningNanos;

    private long lastCheckNanos;
    private long lastSlowNanos;

    /** @param deadline the disk counts as stalled when an operation takes longer than this */
    public DiskStallDetector(Duration deadline, NodeClock clock) {
        this.clock = clock;
        this.deadlineNanos = deadline.toNanos();
        this.intervalNanos = deadlineNanos / CHECKS_PER_DEADLINE;
        this.lastCheckNanos = clock.nanoTime();
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Starts the monitor thread, whose check interval is 1/50 of the stall timeout. Must be called only once. */
    public void start(FaultHandler faultHandler) {
        worker = Worker.start(
                "disk-deadline",
                () -> {
                    checkForStall();
                    return intervalNanos;
                },
                faultHandler);
    }

    /** Registers the start of a disk operation. The caller must always call {@link Operation#end} afterwards. */
    public Operation startOperation(String name, String file) {
        Operation operation = new Operation(name, file);
        inFlight.add(operation);
        return operation;
    }

    public Duration deadline() {
        return Duration.ofNanos(deadlineNanos);
    }

    public boolean isStalled() {
        return isStalled;
    }

    void checkForStall() {
        long now = clock.nanoTime();
        runningNanos += Math.min(now - lastCheckNanos, 2 * intervalNanos);
        lastCheckNanos = now;
        Operation oldest = null;
        for (Operation operation : inFlight) {
            if (operation.firstSeenNanos == NOT_YET_SEEN) {
                operation.firstSeenNanos = runningNanos;
            }
            if (oldest == null || operation.firstSeenNanos < oldest.firstSeenNanos) {
                oldest = operation;
            }
        }
        long oldestAgeNanos = oldest == null ? 0 : runningNanos - oldest.firstSeenNanos;
        if (oldestAgeNanos >= deadlineNanos / SLOW_THRESHOLD_DIVISOR) {
            lastSlowNanos = runningNanos;
        }
        if (!isStalled && oldest != null && oldestAgeNanos >= deadlineNanos) {
            setStalled(true);
            // Log after notifying the listeners, because the log file may be on the stalled disk.
            LOG.error(
                    "disk is not responding: {} of {} has taken longer than {} s",
                    oldest.name,
                    oldest.file,
                    Duration.ofNanos(deadlineNanos).toSeconds());
        } else if (isStalled && runningNanos - lastSlowNanos >= deadlineNanos / RECOVERY_PERIOD_DIVISOR) {
            setStalled(false);
            LOG.warn("disk is responsive again");
        }
    }

    private void setStalled(boolean stalled) {
        isStalled = stalled;
        listeners.forEach(listener -> listener.onStallChanged(stalled));
    }

    @Override
    public void close() {
        Worker currentWorker = worker;
        if (currentWorker != null) {
            currentWorker.close();
        }
    }
}
