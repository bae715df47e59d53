package io.leveret.node.runtime;

import java.time.Duration;

/**
 * Decides when a process shrinks its heap: soon after a load has ended, and now and then while it stays quiet, because a purge
 * frees much and costs little. Pure; {@link #isTimeToShrink} is called once per period.
 */
final class QuietTimes {
    static final Duration PERIOD = Duration.ofSeconds(5);
    static final int FIRST_PERIOD = 6;
    static final int PERIODS_BETWEEN = 120;

    /** A fifth of a core. */
    private static final long QUIET_CPU_NANOS = PERIOD.toNanos() / 5;
    /** The collector needs CPU itself, which is no load. */
    private static final int COLLECTING_PERIODS = 3;

    /** A period that frees less than this part of the heap is the last one. */
    private static final int PROGRESS_PART = 50;

    private long lastCpuNanos;
    private long lastHeapBytes;
    private long quietPeriods;

    /**
     * Shrinking goes on while it makes progress, because G1 compacts a fragmented heap in ten or more collections.
     *
     * @param cpuNanos the CPU time of the process since its start
     * @param heapBytes the used and the committed heap together: some collections lower the one, and some the other
     */
    boolean isTimeToShrink(long cpuNanos, long heapBytes) {
        boolean goesOn = isShrinking() && heapBytes < lastHeapBytes - lastHeapBytes / PROGRESS_PART;
        if (!goesOn) {
            boolean isCollecting = quietPeriods >= FIRST_PERIOD && sinceShrink() < COLLECTING_PERIODS;
            quietPeriods = isCollecting || cpuNanos - lastCpuNanos < QUIET_CPU_NANOS ? quietPeriods + 1 : 0;
        }
        lastCpuNanos = cpuNanos;
        lastHeapBytes = heapBytes;
        return isShrinking();
    }

    private boolean isShrinking() {
        return quietPeriods >= FIRST_PERIOD && sinceShrink() == 0;
    }

    private long sinceShrink() {
        return (quietPeriods - FIRST_PERIOD) % PERIODS_BETWEEN;
    }
}
