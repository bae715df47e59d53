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
    private static final int LOOKS = 50;
    private static final int SLOW_PART = 10;
    private static final int CALM_PART = 5;
    private static final long UNSEEN = -1;

    /** Hears of changes, on the thread that looks. It must not block, and must not use the disk. */
    @FunctionalInterface
    public interface Listener {
        void diskHangs(boolean isHanging);
    }

    /** One operation on the disk. */
    public final class Operation {
        private final String what;
        private final String file;
        /** Belongs to the thread that looks. */
        private long seenAt = UNSEEN;

        private Operation(String what, String file) {
            this.what = what;
            this.file = file;
        }

        /** The operation succeeded or failed. */
        public void end() {
            running.remove(this);
        }
    }

    private final NodeClock clock;
    private final long deadlineNanos;
    private final long intervalNanos;
    private final Set<Operation> running = ConcurrentHashMap.newKeySet();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean isHanging;
    private volatile @Nullable Worker worker;
    /** The time during which this process ran. A process that was frozen must not blame the disk. */
    private long awake;

    private long lastLook;
    private long lastSlow;

    /** @param deadline an operation that takes longer means that the disk hangs */
    public DiskStallDetector(Duration deadline, NodeClock clock) {
        this.clock = clock;
        this.deadlineNanos = deadline.toNanos();
        this.intervalNanos = deadlineNanos / LOOKS;
        this.lastLook = clock.nanoTime();
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Starts to look, fifty times per deadline. Called once. */
    public void start(FaultHandler faults) {
        worker = Worker.start(
                "disk-deadline",
                () -> {
                    look();
                    return intervalNanos;
                },
                faults);
    }

    /**
     * An operation begins. The caller must call {@link Operation#end} in any case.
     *
     * @param what the operation, for the log
     */
    public Operation begin(String what, String file) {
        Operation operation = new Operation(what, file);
        running.add(operation);
        return operation;
    }

    /** Whether the disk hangs. */
    public boolean isHanging() {
        return isHanging;
    }

    void look() {
        long now = clock.nanoTime();
        awake += Math.min(now - lastLook, 2 * intervalNanos);
        lastLook = now;
        Operation oldest = null;
        for (Operation each : running) {
            if (each.seenAt == UNSEEN) {
                each.seenAt = awake;
            }
            if (oldest == null || each.seenAt < oldest.seenAt) {
                oldest = each;
            }
        }
        long waited = oldest == null ? 0 : awake - oldest.seenAt;
        if (waited >= deadlineNanos / SLOW_PART) {
            lastSlow = awake;
        }
        if (!isHanging && oldest != null && waited >= deadlineNanos) {
            change(true);
            // After the listeners, because the file of the log may be on the same disk.
            LOG.error(
                    "disk is not responding: {} of {} has taken longer than {} s",
                    oldest.what,
                    oldest.file,
                    Duration.ofNanos(deadlineNanos).toSeconds());
        } else if (isHanging && awake - lastSlow >= deadlineNanos / CALM_PART) {
            change(false);
            LOG.warn("disk is responsive again");
        }
    }

    private void change(boolean isHangingNow) {
        isHanging = isHangingNow;
        listeners.forEach(each -> each.diskHangs(isHangingNow));
    }

    @Override
    public void close() {
        Worker looking = worker;
        if (looking != null) {
            looking.close();
        }
    }
}
