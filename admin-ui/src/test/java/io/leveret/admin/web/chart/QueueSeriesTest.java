package io.leveret.admin.web.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.QueueSample;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueSeriesTest {
    private final QueueSeries series = new QueueSeries();

    private void add(long second, long ready, Long leaderSinceSecond) {
        series.add(
                second * 1_000,
                new QueueSample(
                        "/",
                        "q",
                        ready,
                        ready,
                        0,
                        1,
                        2,
                        3,
                        leaderSinceSecond == null ? null : leaderSinceSecond * 1_000));
    }

    private List<Double> complete(long nowSecond, long stepSeconds, Double... ofNodes) {
        return series.complete("messages_ready", Arrays.asList(ofNodes), nowSecond * 1_000, stepSeconds * 1_000);
    }

    @Test
    void theSamplesOfAKilledLeaderRemainAndTheOutageIsAGap() {
        add(10, 1, null);
        add(20, 2, null);
        assertThat(complete(30, 10, null, null, null)).containsExactly(1.0, 2.0, null);

        add(50, 5, 45L);
        assertThat(complete(50, 10, null, null, null, null, 6.0)).containsExactly(1.0, 2.0, null, null, 6.0);
        assertThat(series.leaderChangesAfter(0)).containsExactly(45_000L);
    }

    @Test
    void stepsBetweenTwoSamplesAreFilledUnlessTheLeaderChanged() {
        add(10, 1, null);
        add(20, 2, null);
        add(30, 3, 27L);

        assertThat(complete(30, 5, null, null, null, null, 3.0)).containsExactly(1.0, 1.0, 2.0, null, 3.0);
    }

    @Test
    void theFlatLineOfALeaderThatHasReturnedIsReplaced() {
        add(20, 1, null);
        add(30, 2, 25L);
        add(40, 3, 35L);

        assertThat(complete(40, 10, 9.0, 9.0, 9.0, 3.0)).containsExactly(9.0, 1.0, 2.0, 3.0);
    }

    @Test
    void anHourIsKeptWithoutGaps() {
        for (long second = 0; second <= 7_200; second += 10) {
            add(second, second, second);
        }

        assertThat(complete(7_200, 60, new Double[60])).doesNotContainNull().isSorted();
        assertThat(complete(3_500, 60, new Double[10])).containsOnlyNulls();
        assertThat(series.leaderChangesAfter(0)).hasSize(20);
    }
}
