package io.leveret.node.broker.move;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MoveThrottleTest {
    private static final long SECOND = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 25, 500, 9_999})
    void keepsToItsRateAlsoAfterAPause(int rate) {
        MoveThrottle throttle = new MoveThrottle(rate);
        throttle.onBatch(1, -100 * SECOND);
        long moved = 0;
        for (long now = 0; now < 10 * SECOND; now += throttle.delayNanos(now)) {
            throttle.onBatch(throttle.maxBatchSize(), now);
            moved += throttle.maxBatchSize();
        }
        assertThat(moved).isBetween(10L * rate, 10L * rate + throttle.maxBatchSize());
    }

    @Test
    void neverWaitsWithoutARate() {
        MoveThrottle throttle = new MoveThrottle(null);
        throttle.onBatch(1_000, -5);
        assertThat(throttle.delayNanos(-5)).isZero();
    }
}
