package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Lazy;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Measures the cluster's totals for the charts. Memory holds a sample for every five seconds of the last ten minutes
 * (fewer with many queues), and the database one for every minute of the last week. A time without an answer is a gap in the chart, not a zero.
 */
@Component
@Lazy(false)
public class StatisticsSampler {
    private static final Logger LOG = LoggerFactory.getLogger(StatisticsSampler.class);
    private static final long EVERY_MILLIS = 5_000;
    private static final Duration RECENT = Duration.ofMinutes(10);
    private static final Duration KEPT_EVERY = Duration.ofMinutes(1);
    private static final Duration KEPT_FOR = Duration.ofDays(7);

    /** A sample reads every queue, so each so many queues leave one turn out. */
    private static final int QUEUES_PER_SKIPPED_TURN = 3_000;

    /** A chart would draw a longer pause as a gap. */
    private static final int SKIPPED_TURNS_MAX = 2;

    /** A chart has no room for more points. */
    private static final int POINTS_MAX = 200;

    private final BrokerQueries queries;
    private final StatisticsRepository samples;
    private final Clock clock;
    private final Deque<StatisticsSample.Sample> recent = new ArrayDeque<>();
    private Instant kept = Instant.EPOCH;
    private int turnsToSkip;

    StatisticsSampler(BrokerQueries queries, StatisticsRepository samples, Clock clock) {
        this.queries = queries;
        this.samples = samples;
        this.clock = clock;
    }

    /** Takes one sample, if it is due. */
    @Scheduled(initialDelay = EVERY_MILLIS, fixedDelay = EVERY_MILLIS)
    void measure() {
        if (turnsToSkip > 0) {
            turnsToSkip--;
            return;
        }
        StatisticsSample.Sample sample = sample();
        if (sample == null) {
            return;
        }
        boolean isKept;
        synchronized (recent) {
            recent.addLast(sample);
            Instant from = sample.takenAt().minus(RECENT);
            while (!recent.isEmpty() && recent.getFirst().takenAt().isBefore(from)) {
                recent.removeFirst();
            }
            isKept = !sample.takenAt().isBefore(kept.plus(KEPT_EVERY));
            kept = isKept ? sample.takenAt() : kept;
        }
        if (isKept) {
            keep(sample);
        }
    }

    /** The samples of this last span of time, the oldest first, reduced to as many as a chart can show. */
    public List<StatisticsSample.Sample> over(Duration span) {
        if (span.compareTo(RECENT) <= 0) {
            Instant from = clock.instant().minus(span);
            synchronized (recent) {
                return recent.stream()
                        .filter(sample -> !sample.takenAt().isBefore(from))
                        .toList();
            }
        }
        List<StatisticsSample.Sample> all =
                samples.findByTakenAtAfterOrderByTakenAt(clock.instant().minus(span)).stream()
                        .map(StatisticsSample::sample)
                        .toList();
        int step = Math.max(1, (all.size() + POINTS_MAX - 1) / POINTS_MAX);
        List<StatisticsSample.Sample> thinned = new ArrayList<>();
        for (int i = 0; i < all.size(); i += step) {
            thinned.add(all.get(i));
        }
        return thinned;
    }

    /** Deletes all samples. */
    public void forget() {
        synchronized (recent) {
            recent.clear();
        }
        try {
            samples.deleteAllInBatch();
        } catch (DataAccessException broken) {
            LOG.warn("Database error: cannot delete the old statistics samples", broken);
        }
    }

    private StatisticsSample.@Nullable Sample sample() {
        try {
            OverviewView overview = queries.get(ControlPath.of("overview"), OverviewView.class);
            turnsToSkip = Math.min(SKIPPED_TURNS_MAX, overview.objectTotals().queues() / QUEUES_PER_SKIPPED_TURN);
            MessageStats stats = overview.messageStats();
            return new StatisticsSample.Sample(
                    clock.instant(),
                    overview.queueTotals().ready(),
                    overview.queueTotals().unacked(),
                    stats.perSecond(MessageStats.Counter.PUBLISH),
                    stats.perSecond(MessageStats.Counter.DELIVER_GET),
                    stats.perSecond(MessageStats.Counter.ACK));
        } catch (BrokerUnavailableException | BrokerRefusedException noAnswer) {
            LOG.debug("The cluster's statistics cannot be read, so the charts get a gap", noAnswer);
            return null;
        }
    }

    /** Stores a sample, and deletes those that are a week older. */
    public void keep(StatisticsSample.Sample sample) {
        try {
            samples.save(new StatisticsSample(sample));
            samples.deleteOlderThan(sample.takenAt().minus(KEPT_FOR));
        } catch (DataAccessException broken) {
            LOG.warn("Database error: cannot store a statistics sample", broken);
        }
    }
}
