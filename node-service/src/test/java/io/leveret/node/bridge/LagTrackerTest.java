package io.leveret.node.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LagTrackerTest {
    private final LagTracker lag = new LagTracker();

    private void move(int count) {
        for (int i = 0; i < count; i++) {
            lag.recordReceived();
        }
        lag.recordTransferred(count);
    }

    @Test
    void whatHadComeByATimeIsMovedLater() {
        assertThat(lag.sample(1_000, 0)).isZero();
        assertThat(lag.sample(2_000, 10)).isZero();
        assertThat(lag.sample(3_000, 20)).isZero();
        move(15);
        assertThat(lag.sample(4_000, 15)).isEqualTo(1_000);
        move(15);
        assertThat(lag.sample(5_000, 0)).isEqualTo(4_000);
    }

    @Test
    void messagesOnTheirWayAreNotMoved() {
        lag.recordReceived();
        assertThat(lag.inFlightCount()).isEqualTo(1);
        assertThat(lag.sample(1_000, 0)).isZero();
        assertThat(lag.sample(2_000, 0)).isZero();
        lag.recordTransferred(1);
        assertThat(lag.sample(3_000, 0)).isEqualTo(2_000);
    }

    @Test
    void messagesThatTheSourceDroppedAreNotAwaited() {
        assertThat(lag.sample(1_000, 100)).isZero();
        assertThat(lag.sample(2_000, 100)).isZero();
        assertThat(lag.sample(3_000, 5)).isZero();
        move(5);
        assertThat(lag.sample(4_000, 0)).isEqualTo(3_000);
    }
}
