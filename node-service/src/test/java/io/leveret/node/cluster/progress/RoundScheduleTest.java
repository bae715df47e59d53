package io.leveret.node.cluster.progress;

import static io.leveret.node.cluster.progress.RoundSchedule.BUSY_INTERVAL_NANOS;
import static io.leveret.node.cluster.progress.RoundSchedule.IDLE_INTERVAL_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundScheduleTest {
    private final RoundSchedule schedule = new RoundSchedule();

    @Test
    void theFirstRoundIsDueImmediately() {
        assertThat(schedule.nanosUntilRound(-1)).isZero();
    }

    @Test
    void aChangeShortensOnlyTheNextInterval() {
        schedule.onRoundStarted(0);
        schedule.markBusy();
        assertThat(schedule.nanosUntilRound(0)).isEqualTo(BUSY_INTERVAL_NANOS);

        schedule.onRoundStarted(BUSY_INTERVAL_NANOS);
        assertThat(schedule.nanosUntilRound(BUSY_INTERVAL_NANOS)).isEqualTo(IDLE_INTERVAL_NANOS);
    }

    @Test
    void joinsAPeersRoundInTheSecondHalfOfTheInterval() {
        schedule.onRoundStarted(0);
        schedule.markBusy();
        schedule.onPeerRound(BUSY_INTERVAL_NANOS / 2);
        assertThat(schedule.nanosUntilRound(BUSY_INTERVAL_NANOS / 2)).isZero();
    }

    @Test
    void anEarlierRoundOfAPeerNeitherStartsNorPostponesOne() {
        schedule.onRoundStarted(0);
        schedule.onPeerRound(IDLE_INTERVAL_NANOS / 2 - 1);
        assertThat(schedule.nanosUntilRound(0)).isEqualTo(IDLE_INTERVAL_NANOS);
    }
}
