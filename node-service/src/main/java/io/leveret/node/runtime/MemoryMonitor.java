package io.leveret.node.runtime;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the process's memory and the free heap after a collection, and raises the memory alarm. The alarm blocks
 * publishers, so that enough memory remains for consumers to drain the queues.
 *
 * <p>The alarm is active when the process uses more than the limit, or when a collection leaves less than a fifth of
 * the heap free. Unused heap does not count, because it is only returned to the OS when the node is idle. The default
 * limit is 40% of the machine's memory, as in RabbitMQ, or more if the maximum heap is larger. An explicit limit is not
 * adjusted.
 */
public final class MemoryMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryMonitor.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final double DEFAULT_FRACTION = 0.4;
    /** The default alarm limit never exceeds this fraction of the physical memory. */
    private static final double MAX_FRACTION = 0.8;
    /** Allowance for classes, compiled code, threads and socket buffers. */
    private static final long NON_HEAP_BYTES = 256L << 20;
    /** Force a GC after this many checks above the limit, as blocked publishers allocate too little to trigger one. */
    private static final int CHECKS_PER_COLLECTION = 10;

    /** Notified of alarm changes on the monitor thread. Must not block. */
    @FunctionalInterface
    public interface Listener {
        void onMemoryAlarmChanged(boolean isHigh);
    }

    private final MemoryReadings readings;
    private final long physicalBytes;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile long limitBytes;
    private volatile long usedBytes;
    private volatile boolean isHigh;
    /** Consecutive checks that found the memory high. Accessed only by the monitor thread. */
    private int highChecks;

    private volatile @Nullable Worker worker;

    public MemoryMonitor() {
        this(new ProcessMemory());
    }

    MemoryMonitor(MemoryReadings readings) {
        this.readings = readings;
        physicalBytes = readings.physicalBytes();
        long heapLimit = Math.min((long) (physicalBytes * MAX_FRACTION), readings.maxHeapBytes() + NON_HEAP_BYTES);
        limitBytes = Math.max((long) (physicalBytes * DEFAULT_FRACTION), heapLimit);
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Starts checking twice a second. Must be called only once. */
    public void start(FaultHandler faultHandler) {
        worker = Worker.start(
                "memory",
                () -> {
                    check();
                    return INTERVAL_NANOS;
                },
                faultHandler);
    }

    /** Sets the limit as a fraction of the machine's memory, and triggers a check. */
    public void setFraction(double fraction) {
        setLimitBytes((long) (physicalBytes * fraction));
    }

    public void setLimitBytes(long bytes) {
        limitBytes = bytes;
        Worker currentWorker = worker;
        if (currentWorker != null) {
            currentWorker.wakeUp();
        }
    }

    /** The memory of the machine in bytes, or the limit of the container if that is lower. */
    public long physicalBytes() {
        return physicalBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    /** The memory that the process used at the last check, in bytes. */
    public long usedBytes() {
        return usedBytes;
    }

    public boolean isHigh() {
        return isHigh;
    }

    void check() {
        boolean isNowHigh = evaluateAlarm();
        if (isNowHigh != isHigh) {
            isHigh = isNowHigh;
            LOG.warn(
                    "memory alarm {}: {} bytes used, limit {}{}",
                    isNowHigh ? "set" : "cleared",
                    usedBytes,
                    limitBytes,
                    readings.isHeapFull() ? "; the heap is full" : "");
            listeners.forEach(listener -> listener.onMemoryAlarmChanged(isNowHigh));
        }
    }

    private boolean evaluateAlarm() {
        if (!sampleAndCheckLimit()) {
            highChecks = 0;
            return false;
        }
        highChecks++;

        boolean needsConfirmation = !isHigh && readings.isHeapFull();
        if (highChecks < CHECKS_PER_COLLECTION && !needsConfirmation) {
            return true;
        }
        highChecks = 0;
        if (!readings.isHeapFull() && usedBytes - readings.oldGenBytes() > limitBytes) {
            return true;
        }
        readings.collect();
        return sampleAndCheckLimit();
    }

    private boolean sampleAndCheckLimit() {
        usedBytes = readings.usedBytes();
        return usedBytes > limitBytes || readings.isHeapFull();
    }

    @Override
    public void close() {
        Worker currentWorker = worker;
        if (currentWorker != null) {
            currentWorker.close();
        }
    }
}
