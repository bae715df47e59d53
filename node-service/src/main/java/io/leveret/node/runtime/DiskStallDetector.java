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
 * Notices a disk that hangs: an operation neither succeeds nor fails, and its thread waits. Whoever uses the disk tells
 * when an operation begins and ends. A thread that never uses the disk looks for operations that take too long.
 *
 * <pre>
 * answers ── an operation takes longer than the deadline ──► hangs
 * answers ◄── for a fifth of the deadline no operation has taken longer than a tenth of it ── hangs
 * </pre>
 *
 * <p>The second limit is much lower than the first, so that a very slow disk does not change the state again and again.
 * Any thread. Bound: one operation per thread that uses the disk.
 */
public final class DiskStallDetector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskStallDetector.class);
    private static final int CHECKS_PER_DEADLINE = 50;
    private static final int SLOW_THRESHOLD_DIVISOR = 10;
    private static final int RECOVERY_PERIOD_DIVISOR = 5;
    private static final long NOT_YET_SEEN = -1;

    /** Hears of changes, on the thread that looks. It must not block, and must not use the disk. */
    @FunctionalInterface
    public interface Listener {
        void onStallChanged(boolean isStalled);
    }

    /** One operation on the disk. */
    public final class Operation {
        private final String operationName;
        private final String file;
        /** Belongs to the thread that looks. */
        private long firstSeenNanos = NOT_YET_SEEN;

        private Operation(String operationName, String file) {
            this.operationName = operationName;
            this.file = file;
        }

        /** The operation succeeded or failed. */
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
    /** The time during which this process ran. A process that was frozen must not blame the disk. */
    private long runningNanos;

    private long lastCheckNanos;
    private long lastSlowNanos;

    /** @param deadline an operation that takes longer means that the disk hangs */
    public DiskStallDetector(Duration deadline, NodeClock clock) {
        this.clock = clock;
        this.deadlineNanos = deadline.toNanos();
        this.intervalNanos = deadlineNanos / CHECKS_PER_DEADLINE;
        this.lastCheckNanos = clock.nanoTime();
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Starts to look, fifty times per deadline. Called once. */
    public void start(FaultHandler faultHandler) {
        worker = Worker.start(
                "disk-deadline",
                () -> {
                    checkForStall();
                    return intervalNanos;
                },
                faultHandler);
    }

    /**
     * An operation begins. The caller must call {@link Operation#end} in any case.
     *
     * @param operationName the operation, for the log
     */
    public Operation startOperation(String operationName, String file) {
        Operation operation = new Operation(operationName, file);
        inFlight.add(operation);
        return operation;
    }

    /** Whether the disk hangs. */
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
            // After the listeners, because the file of the log may be on the same disk.
            LOG.error(
                    "disk is not responding: {} of {} has taken longer than {} s",
                    oldest.operationName,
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
