package io.leveret.admin.web.chart;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.QueueList;
import io.leveret.model.control.QueueSample;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.QueueFigures;
import io.leveret.model.view.QueueView;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Keeps a copy of the charts of the busiest queues, because a leader's samples are lost with its node. Thread-safe.
 * Holds at most {@link #MAX_QUEUES} queues, which take about 15 MB.
 */
@Component
@Lazy(false)
public class QueueChartHistory {
    private static final Logger LOG = LoggerFactory.getLogger(QueueChartHistory.class);
    private static final long POLL_INTERVAL_MILLIS = 10_000;

    /** More than one poll returns, so that the queues of a failed node are not displaced before they fail over. */
    static final int MAX_QUEUES = 2 * QueueSample.MAX_QUEUES;

    private final QueueList queueList;
    private final Clock clock;

    /** The least recently sampled queue comes first. */
    private final Map<QueueList.Key, QueueSeries> series = new LinkedHashMap<>();

    QueueChartHistory(QueueList queueList, Clock clock) {
        this.queueList = queueList;
        this.clock = clock;
    }

    @Scheduled(initialDelay = POLL_INTERVAL_MILLIS, fixedDelay = POLL_INTERVAL_MILLIS)
    void poll() {
        try {
            add(queueList.samples());
        } catch (BrokerUnavailableException | BrokerRefusedException e) {
            LOG.debug("The queues' statistics cannot be read, so their charts get a gap", e);
        }
    }

    synchronized void add(List<QueueSample> samples) {
        long now = clock.millis();
        for (QueueSample sample : samples) {
            QueueList.Key key = new QueueList.Key(sample.vhost(), sample.name());
            QueueSeries queue = Objects.requireNonNullElseGet(series.remove(key), QueueSeries::new);
            queue.add(now, sample);
            series.put(key, queue);
        }
        while (series.size() > MAX_QUEUES) {
            series.remove(series.keySet().iterator().next());
        }
    }

    /** Fills in what the nodes' history lacks, such as the time before a failover. An outage remains a gap. */
    public synchronized MetricHistoryView complete(
            QueueView queue, MetricHistoryView history, Instant now, Duration step) {
        QueueSeries stored = seriesOf(queue);
        Map<String, List<@Nullable Double>> metrics = new LinkedHashMap<>();
        history.figures()
                .forEach((metric, values) ->
                        metrics.put(metric, stored.complete(metric, values, now.toEpochMilli(), step.toMillis())));
        return new MetricHistoryView(metrics);
    }

    /** Returns the times in the last hour at which a new leader took over, oldest first. */
    public synchronized List<Instant> leaderChanges(QueueView queue) {
        return seriesOf(queue).leaderChangesAfter(clock.millis() - QueueSeries.RETENTION_MILLIS).stream()
                .map(Instant::ofEpochMilli)
                .toList();
    }

    private QueueSeries seriesOf(QueueView queue) {
        QueueSeries stored = Objects.requireNonNullElseGet(
                series.get(new QueueList.Key(queue.vhost(), queue.name())), QueueSeries::new);
        QueueFigures statistics = queue.figures();
        stored.addLeaderChange(statistics == null ? null : statistics.leaderSinceMillis());
        return stored;
    }

    public synchronized void clear() {
        series.clear();
    }
}
