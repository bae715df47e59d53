package io.leveret.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.metrics.Series.GrowthPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeriesTest {
    private final Series series = new Series(0);

    /** Each value is its own time. */
    private void count(long from, long to, long every, GrowthPolicy growthPolicy) {
        for (long time = from + every; time <= to; time += every) {
            series.add(time - every, time, time, growthPolicy);
        }
    }

    @ParameterizedTest
    @CsvSource({"2000", "3400", "5000", "5050"})
    void anHourIsKeptHoweverOftenTheFigureIsRead(long every) {
        count(0, 7_200_000, every, GrowthPolicy.GROW);
        for (long time = 3_600_000; time <= 7_200_000; time += 1_000) {
            assertThat(series.valueAt(time)).isBetween(time - (time > 6_610_000 ? 10_000 : 60_000), time);
        }
        assertThat(series.capacity()).isLessThanOrEqualTo(Series.MAX_POINTS);
    }

    @Test
    void whatDoesNotChangeTakesNoRoom() {
        series.add(0, 3_000, 0, GrowthPolicy.GROW);
        assertThat(series.capacity()).isZero();
        assertThat(series.valueAt(2_000)).isZero();
    }

    @Test
    void aSeriesThatGivesMemoryBackKnowsWhatItHasForgotten() {
        count(0, 300_000, 5_000, GrowthPolicy.GROW);
        count(300_000, 400_000, 5_000, GrowthPolicy.SHRINK);
        assertThat(series.capacity()).isEqualTo(4);
        assertThat(series.retainedSince()).isEqualTo(385_000);
        assertThat(series.valueAt(390_000)).isEqualTo(390_000);
        assertThat(series.valueAt(0)).as("the oldest value known").isEqualTo(380_000);
    }

    @Test
    void aSeriesWithoutRoomHasTheLastValue() {
        count(0, 20_000, 5_000, GrowthPolicy.KEEP);
        assertThat(series.capacity()).isZero();
        assertThat(series.valueAt(20_000)).isEqualTo(20_000);
    }
}
