package io.leveret.node.runtime;

import java.time.Duration;

/**
 * Decides when to shrink the heap: shortly after load has ended, and periodically while the process stays idle, because
 * a queue purge frees much memory without causing load. {@link #onSample} is called once per period. Deterministic.
 */
final class HeapShrinkPolicy {
    static final Duration PERIOD = Duration.ofSeconds(5);

    private static final int PERIODS_AFTER_LOAD = 6;
    private static final int PERIODS_BETWEEN_SHRINKS = 120;

    /** CPU usage below which the process counts as idle: a fifth of a core. */
    private static final long IDLE_CPU_NANOS = PERIOD.toNanos() / 5;

    /** CPU usage that suggests light traffic, which the collector's pauses would disturb: a twentieth of a core. */
    private static final long LIGHT_CPU_NANOS = PERIOD.toNanos() / 20;

    /** Shrinking stops once a period frees less than 1/50 of the heap. */
    private static final int MIN_PROGRESS_DIVISOR = 50;

    /** Heap growth of up to a quarter is ignored, because with many queues, collecting statistics causes that much. */
    private static final int GROWTH_DIVISOR = 4;
    /** Limits how often shrinking restarts, because under a light, steady load the heap grows back every time. */
    private static final int MAX_REPEATS = 2;

    /** @param cpuNanos a running total, without the collector's CPU time */
    record Sample(long cpuNanos, long usedBytes, long committedBytes) {
        /** Compares the sum of used and committed heap, because some collections reduce only one of them. */
        boolean isSmallerThan(Sample other) {
            long previousBytes = other.usedBytes + other.committedBytes;
            return usedBytes + committedBytes < previousBytes - previousBytes / MIN_PROGRESS_DIVISOR;
        }

        boolean hasGrownSince(Sample other) {
            return committedBytes > other.committedBytes + other.committedBytes / GROWTH_DIVISOR;
        }
    }

    private Sample previous = new Sample(0, 0, 0);
    /** Number of sampling periods until the next shrink. Zero while shrinking is in progress. */
    private int periodsToWait = PERIODS_AFTER_LOAD;

    private int repeats;
    /** Number of periods by which light traffic has postponed the next shrink. */
    private int postponedPeriods;

    private boolean isIdle;

    /** Returns whether to shrink the heap now. True as long as it helps, as G1 needs ten or more GCs to compact. */
    boolean onSample(Sample current) {
        long cpuNanos = current.cpuNanos - previous.cpuNanos;
        isIdle = cpuNanos < LIGHT_CPU_NANOS;
        if (cpuNanos >= IDLE_CPU_NANOS) {
            periodsToWait = PERIODS_AFTER_LOAD;
            repeats = 0;
            postponedPeriods = 0;
        } else if (periodsToWait == 1 && cpuNanos >= LIGHT_CPU_NANOS && postponedPeriods < PERIODS_BETWEEN_SHRINKS) {
            postponedPeriods++;
        } else if (periodsToWait > 0) {
            periodsToWait--;
        } else if (!current.isSmallerThan(previous)) {
            periodsToWait = PERIODS_BETWEEN_SHRINKS;
        }
        // G1 expands the heap when GCs are frequent, so shrinking may end with a larger heap. If so, retry soon.
        if (periodsToWait > PERIODS_AFTER_LOAD && current.hasGrownSince(previous) && repeats < MAX_REPEATS) {
            periodsToWait = PERIODS_AFTER_LOAD;
            repeats++;
        }
        previous = current;
        return periodsToWait == 0;
    }

    /** Returns whether the last period had not even light traffic. */
    boolean isIdle() {
        return isIdle;
    }
}
