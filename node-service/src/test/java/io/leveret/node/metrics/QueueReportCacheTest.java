package io.leveret.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView;
import io.leveret.model.view.QueueFigures;
import io.leveret.model.view.Rate;
import io.leveret.node.runtime.ManualExecutor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueReportCacheTest {
    private final ManualExecutor clock = new ManualExecutor();
    private final QueueReportCache recent = new QueueReportCache(clock);

    /** Only q7 has messages. */
    private static List<QueueReport> queues(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> queue("q" + i, i == 7 ? 1 : 0))
                .toList();
    }

    private static QueueReport queue(String name, long ready) {
        QueueFigures figures =
                QueueFigures.of(new OverviewView.QueueTotals(ready, Rate.ZERO, ready, Rate.ZERO, 0, Rate.ZERO));
        return new QueueReport(
                "/", name, figures, new MessageStats(Map.of()), null, Set.of(), null, List.of(), null, null);
    }

    @Test
    void theUsedOnesOfManyQueuesAreKeptForAWhile() {
        recent.update(queues(QueueReportCache.CACHING_THRESHOLD + 1));
        clock.advanceNanos(QueueReportCache.MAX_AGE_NANOS);
        assertThat(recent.get()).extracting(QueueReport::name).containsExactly("q0", "q7");
        clock.advanceNanos(1);
        assertThat(recent.get()).isNull();
    }

    @Test
    void fewQueuesAreAlwaysReadAgain() {
        recent.update(queues(QueueReportCache.CACHING_THRESHOLD + 1));
        recent.update(queues(QueueReportCache.CACHING_THRESHOLD));
        assertThat(recent.get()).isNull();
    }
}
