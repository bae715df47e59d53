package io.leveret.node.clients.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AckTimeoutTrackerTest {
    private static final long TIMEOUT_MILLIS = 3_000;

    @Test
    void isNeverEarlyAndAtMostTwoIntervalsLate() {
        long interval = AckTimeoutTracker.intervalNanos(TIMEOUT_MILLIS);
        assertThat(interval).isEqualTo(TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS) / 30);
        for (int seed = 0; seed < 200; seed++) {
            long late = lateness(new Random(seed), interval);
            assertThat(late).as("seed %d", seed).isBetween(0L, 2 * interval);
        }
    }

    /**
     * Delivers and settles messages in random order until one is overdue.
     *
     * @return how late that was noticed, in nanoseconds
     */
    private static long lateness(Random random, long interval) {
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        AckTimeoutTracker timeout = new AckTimeoutTracker(TIMEOUT_MILLIS);
        TreeMap<Long, Long> deliveredAt = new TreeMap<>();
        long next = 1;
        long now = random.nextInt(1_000_000);
        long tick = now + interval;
        while (true) {
            long step = (long) (random.nextDouble() * interval);
            if (now + step >= tick) {
                now = tick;
                tick += interval;
                long oldest = deliveredAt.isEmpty() ? 0 : deliveredAt.firstKey();
                if (timeout.checkOverdue(now, oldest, next)) {
                    return now - deliveredAt.firstEntry().getValue() - timeoutNanos;
                }
                continue;
            }
            now += step;
            if (random.nextInt(3) > 0) {
                deliveredAt.put(next++, now);
            }
            boolean isStuck = !deliveredAt.isEmpty() && deliveredAt.firstKey() > 200;
            if (!deliveredAt.isEmpty() && !isStuck) {
                deliveredAt.remove(random.nextBoolean() ? deliveredAt.firstKey() : deliveredAt.lastKey());
            }
        }
    }

    @Test
    void aLongTimeoutIsInTimeAlsoWhenItIsCheckedOften() {
        long interval = AckTimeoutTracker.intervalNanos(TIMEOUT_MILLIS);
        for (int seed = 0; seed < 50; seed++) {
            assertThat(lateness(new Random(seed), interval / 10)).isBetween(0L, 2 * interval);
        }
    }
}
