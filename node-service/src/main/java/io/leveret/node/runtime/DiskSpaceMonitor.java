package io.leveret.node.runtime;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the free space of the data directory, and raises an alarm before writes fail. The alarm blocks publishers,
 * so that disk space remains for recording acks. It is raised below the limit, and clears at 10% above it to avoid
 * flapping. The limit must be at least a few log files, because the journal needs that much free space for compaction.
 */
public final class DiskSpaceMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceMonitor.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    @FunctionalInterface
    public interface FreeSpaceSource {
        long freeBytes() throws IOException;
    }

    /** Notified of alarm changes on the monitor thread. Must not block. */
    @FunctionalInterface
    public interface Listener {
        void onDiskAlarmChanged(boolean isLow, long freeBytes);
    }

    private final FreeSpaceSource source;
    private final ConditionLog readFailure = new ConditionLog(LOG);
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile long limitBytes;
    private volatile boolean isLow;
    private volatile long freeBytes;
    private volatile @Nullable Worker worker;

    /** @param limitBytes free space below which the alarm is raised */
    public DiskSpaceMonitor(FreeSpaceSource source, long limitBytes) {
        this.source = source;
        this.limitBytes = limitBytes;
    }

    public static DiskSpaceMonitor ofDirectory(Path directory, long limitBytes) {
        return new DiskSpaceMonitor(() -> Files.getFileStore(directory).getUsableSpace(), limitBytes);
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Starts checking once a second. Must be called only once. */
    public void start(FaultHandler faultHandler) {
        worker = Worker.start(
                "resources",
                () -> {
                    check();
                    return INTERVAL_NANOS;
                },
                faultHandler);
    }

    /** Sets the limit, and triggers a check. */
    public void setLimitBytes(long limitBytes) {
        this.limitBytes = limitBytes;
        Worker currentWorker = worker;
        if (currentWorker != null) {
            currentWorker.wakeUp();
        }
    }

    public long limitBytes() {
        return limitBytes;
    }

    /** The free space at which a raised alarm clears. */
    public long clearBytes() {
        long limit = limitBytes;
        return limit + limit / 10;
    }

    public boolean isLow() {
        return isLow;
    }

    /** The free space at the last check, in bytes. */
    public long freeBytes() {
        return freeBytes;
    }

    /** Checks the disk. The state stays the same when the free space cannot be read. */
    void check() {
        try {
            freeBytes = source.freeBytes();
        } catch (IOException e) {
            readFailure.report("cannot read the free disk space: {}", Causes.describe(e));
            return;
        }
        readFailure.resolve("the free disk space can be read again");
        long limit = limitBytes;
        boolean wasLow = isLow;
        boolean isNowLow = wasLow ? freeBytes < clearBytes() : freeBytes < limit;
        if (isNowLow != wasLow) {
            isLow = isNowLow;
            LOG.warn("disk alarm {}: {} bytes free, limit {}", isNowLow ? "set" : "cleared", freeBytes, limit);
            listeners.forEach(listener -> listener.onDiskAlarmChanged(isNowLow, freeBytes));
        }
    }

    @Override
    public void close() {
        Worker currentWorker = worker;
        if (currentWorker != null) {
            currentWorker.close();
        }
    }
}
