package io.leveret.node.cluster.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SyncRateMeterTest {
    @Test
    void isTheRateBetweenTwoMeasurements() {
        SyncRateMeter pace = new SyncRateMeter();
        long start = -5;
        assertThat(pace.sample(start, 10_000)).isZero();
        assertThat(pace.sample(start + TimeUnit.SECONDS.toNanos(2), 4_000)).isEqualTo(3_000);
        assertThat(pace.sample(start + TimeUnit.SECONDS.toNanos(2) + 1, 0))
                .as("too soon for a new rate")
                .isEqualTo(3_000);
        assertThat(pace.sample(start + TimeUnit.SECONDS.toNanos(3), 9_000))
                .as("more messages are missing than before")
                .isZero();
    }
}
