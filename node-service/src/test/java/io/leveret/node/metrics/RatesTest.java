package io.leveret.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.Rate;
import io.leveret.model.view.Samples;
import io.leveret.model.view.Window;
import io.leveret.node.runtime.ManualExecutor;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RatesTest {
    private final ManualExecutor clock = new ManualExecutor();
    private final Rates rates = new Rates(new MetricSampleStore(clock, 3), clock, Map.of());

    private double look(String object, long value) {
        return rates.recordCounter(Window.Figures.MESSAGE_RATES, object, "publish", value)
                .rate();
    }

    private void pass(long seconds) {
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void aSecondLookWithinTheIntervalRepeatsTheRate() {
        assertThat(look("a", 0)).isZero();
        pass(10);
        assertThat(look("a", 50)).isEqualTo(5);
        pass(1);
        assertThat(look("a", 1000)).isEqualTo(5);
        pass(1);
        assertThat(look("a", 50)).isZero();
    }

    @Test
    void aCounterThatNobodyReadsIsForgotten() {
        look("a", 0);
        pass(360);
        look("b", 0);
        assertThat(look("a", 3600)).as("counted anew").isZero();
    }

    @Test
    void entriesBeyondTheBoundHaveNoRateUntilOthersAreForgotten() {
        for (String each : new String[] {"a", "b", "c", "d"}) {
            look(each, 0);
        }
        pass(10);
        for (String each : new String[] {"a", "b", "c"}) {
            assertThat(look(each, 100)).isEqualTo(10);
        }
        assertThat(look("d", 100)).isZero();
        pass(290);
        look("a", 100);
        pass(20);
        assertThat(look("d", 200)).isZero();
        pass(10);
        assertThat(look("d", 300))
                .as("nobody asked for b and c for five minutes")
                .isEqualTo(10);
        assertThat(look("a", 130)).isEqualTo(1);
    }

    private Samples samples(long value) {
        Rates withSamples = rates.withWindows(Map.of(Window.Figures.LENGTHS, new Window(30, 10)));
        Rate rate = withSamples.recordGauge(Window.Figures.LENGTHS, "queue", "messages", value);
        assertThat(rate.samples()).isNotNull();
        return rate.samples();
    }

    @Test
    void samplesTellWhatAFigureWas() {
        assertThat(samples(7).values()).as("nobody looked before").containsExactly(7L, 7L, 7L, 7L);
        pass(10);
        samples(20);
        pass(10);
        samples(5);
        pass(10);
        Samples seen = samples(5);
        assertThat(seen.values()).containsExactly(5L, 5L, 20L, 7L);
        assertThat(seen.average()).isEqualTo(37 / 4.0);
        assertThat(seen.averageRate()).isEqualTo(-2 / 30.0);
    }

    @Test
    void aResetForgetsTheRateAndCausesNoLeap() {
        look("a", 0);
        pass(10);
        assertThat(look("a", 1000)).isEqualTo(100);
        rates.resetHistory();
        assertThat(look("a", 1000)).isZero();
        pass(10);
        assertThat(look("a", 1050)).isEqualTo(5);
    }
}
