package io.leveret.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.MetricHistoryView.Kind;
import io.leveret.model.view.Window;
import io.leveret.node.runtime.ManualExecutor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MetricHistoryTest {
    private final ManualExecutor clock = new ManualExecutor();
    private Rates rates = new Rates(clock);

    private void pass(long millis) {
        clock.advanceNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Reads a queue once for each total of publishes. */
    private void read(long everyMillis, long... totals) {
        for (long total : totals) {
            pass(everyMillis);
            rates.recordForChart("q", MetricHistory.UNACKED, total);
            rates.recordMessageCounter(new HashMap<>(), "q", MessageStats.Counter.PUBLISH, total);
        }
    }

    private MetricHistory past() {
        return rates.history(Kind.QUEUE, "q", new Window(50, 10));
    }

    @Test
    void aSteadyRateIsAFlatLineWhenReadingsDoNotFitTheSteps() {
        read(7_300, 730, 1460, 2190, 2920, 3650, 4380, 5110);
        pass(1_500);
        assertThat(past().rates("publish"))
                .hasSize(5)
                .allSatisfy(rate -> assertThat(rate).isCloseTo(100, within(0.01)));
    }

    @Test
    void burstsStayInTheirStepsAlsoTheFirst() {
        read(10_000, 0, 0, 100, 100, 100, 600);
        assertThat(past().rates("publish")).containsExactly(0.0, 10.0, 0.0, 0.0, 50.0);
        assertThat(past().rates("ack")).containsOnly(0.0);
    }

    @Test
    void timesWithoutReadingsAreUnknownAndEarlierMessagesAreNoBurst() {
        read(10_000, 9_000, 9_010, 9_020);
        pass(10_000);
        assertThat(past().rates("publish")).containsExactly(null, null, 1.0, 1.0, null);
        assertThat(past().gaugeValues(MetricHistory.UNACKED)).containsExactly(null, null, 9_010.0, 9_020.0, null);
    }

    @Test
    void aCounterThatFoundNoRoomIsUnknown() {
        rates = new Rates(new MetricSampleStore(clock, 1), clock, Map.of());
        read(10_000, 1, 2, 3);
        assertThat(past().rates("publish")).containsOnlyNulls();
    }

    @Test
    void aWatchedQueueGetsRoomWhen50000OthersHaveTakenAll() {
        for (int round = 0; round < 20; round++) {
            pass(5_000);
            for (int queue = 0; queue < 50_000; queue++) {
                rates.recordForChart(Integer.toString(queue), MetricHistory.UNACKED, round);
            }
        }
        read(10_000, 10, 20, 30);
        assertThat(past().rates("publish")).containsOnlyNulls();
        read(10_000, 40, 50, 60, 70, 80);
        assertThat(past().rates("publish")).containsOnly(1.0);
    }

    @Test
    void nodesAddUpAnExchangeAndTakeTurnsForAQueue() {
        MetricHistoryView one = new MetricHistoryView(Map.of("f", Arrays.asList(null, 1.0, 2.0, null)));
        MetricHistoryView other = new MetricHistoryView(Map.of("f", Arrays.asList(null, null, 3.0, 4.0)));
        assertThat(one.with(other, Kind.EXCHANGE).figures().get("f")).containsExactly(null, 1.0, 5.0, 4.0);
        assertThat(one.with(other, Kind.QUEUE).figures().get("f")).containsExactly(null, 1.0, 3.0, 4.0);
    }
}
