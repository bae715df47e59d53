package io.leveret.node.broker.auth;

import io.leveret.model.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when a grant is checked again. Spreads the checks, because clients often connect together, as after a
 * failover. Thread-safe and deterministic.
 */
final class RecheckSchedule {
    /** The fractions of its multiples are evenly spread, however many of them are used. */
    private static final double GOLDEN_RATIO = 0.6180339887498949;

    private static final long MAX_AGE_AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final long maxAgeNanos;
    private final AtomicLong sequence = new AtomicLong();

    RecheckSchedule(Duration interval) {
        this.maxAgeNanos = interval.toNanos();
    }

    /**
     * Returns the age after which a grant must be checked before it is used.
     *
     * @param failures the number of consecutive failed checks, after which the age backs off exponentially
     */
    long maxAgeNanos(int failures) {
        return failures == 0 ? maxAgeNanos : new Backoff(MAX_AGE_AFTER_FAILURE_NANOS, maxAgeNanos).delay(failures - 1);
    }

    /** Returns an age for a background check: at least half of the maximum, and early enough that no client waits. */
    long nextDelayNanos(int failures) {
        double fraction = (sequence.getAndIncrement() * GOLDEN_RATIO) % 1;
        return (long) (maxAgeNanos(failures) * (2 + fraction) / 4);
    }
}
