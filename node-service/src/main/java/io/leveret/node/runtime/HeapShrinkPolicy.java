package io.leveret.node.runtime;

import java.time.Duration;

/**
 * Decides when a process shrinks its heap: soon after a load has ended, and now and then while it stays quiet, because a purge
 * frees much and costs little. Pure; {@link #onSample} is called once per period.
 */
final class HeapShrinkPolicy {
    static final Duration PERIOD = Duration.ofSeconds(5);

    private static final int PERIODS_AFTER_LOAD = 6;
    private static final int PERIODS_BETWEEN_SHRINKS = 120;

    /** A fifth of a core. */
    private static final long IDLE_CPU_NANOS = PERIOD.toNanos() / 5;

    /** A period that frees less than this part of the heap is the last one. */
    private static final int MIN_PROGRESS_DIVISOR = 50;

    /** With many queues, statistics alone make an idle heap grow by up to this part. */
    private static final int GROWTH_DIVISOR = 4;
    /** A light, steady load makes the heap grow after every shrink. */
    private static final int MAX_REPEATS = 2;

    /** @param cpuNanos a running total, without the collector's CPU time */
    record Sample(long cpuNanos, long usedBytes, long committedBytes) {
        /** Some collections lower the used heap, and some the committed heap. */
        boolean isSmallerThan(Sample other) {
            long previousBytes = other.usedBytes + other.committedBytes;
            return usedBytes + committedBytes < previousBytes - previousBytes / MIN_PROGRESS_DIVISOR;
        }

        boolean hasGrownSince(Sample other) {
            return committedBytes > other.committedBytes + other.committedBytes / GROWTH_DIVISOR;
        }
    }

    private Sample previous = new Sample(0, 0, 0);
    /** Zero while the heap shrinks. */
    private int periodsToWait = PERIODS_AFTER_LOAD;

    private int repeats;

    /** Shrinking goes on while it makes progress, because G1 compacts a fragmented heap in ten or more collections. */
    boolean onSample(Sample current) {
        if (current.cpuNanos - previous.cpuNanos >= IDLE_CPU_NANOS) {
            periodsToWait = PERIODS_AFTER_LOAD;
            repeats = 0;
        } else if (periodsToWait > 0) {
            periodsToWait--;
        } else if (!current.isSmallerThan(previous)) {
            periodsToWait = PERIODS_BETWEEN_SHRINKS;
        }
        // G1 expands the heap when collections are frequent, so the last one of a shrink can undo it.
        if (periodsToWait > PERIODS_AFTER_LOAD && current.hasGrownSince(previous) && repeats < MAX_REPEATS) {
            periodsToWait = PERIODS_AFTER_LOAD;
            repeats++;
        }
        previous = current;
        return periodsToWait == 0;
    }
}
