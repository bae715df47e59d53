package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.server.ConditionLog;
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
 * Samples the cluster totals for the charts: every five seconds (less often with many queues) for the last ten minutes,
 * in memory, and every minute for the last week, in the database. A failed poll leaves a gap, not a zero.
 */
@Component
@Lazy(false)
public class StatisticsSampler {
    private static final Logger LOG = LoggerFactory.getLogger(StatisticsSampler.class);
    private static final long POLL_INTERVAL_MILLIS = 5_000;
    private static final Duration MEMORY_RETENTION = Duration.ofMinutes(10);
    private static final Duration PERSIST_INTERVAL = Duration.ofMinutes(1);
    private static final Duration DB_RETENTION = Duration.ofDays(7);

    /** Sampling reads every queue, so it slows down on large clusters: one poll is skipped per this many queues. */
    private static final int QUEUES_PER_SKIPPED_POLL = 3_000;

    /** Limit on consecutive skipped polls. A longer pause between samples would appear as a gap in the chart. */
    private static final int MAX_SKIPPED_POLLS = 2;

    /** Maximum number of points that a chart can display. */
    private static final int MAX_POINTS = 200;

    private final BrokerQueries queries;
    private final ConditionLog storeFailure = new ConditionLog(LOG);
    private final StatisticsRepository samples;
    private final Clock clock;
    private final Deque<StatisticsSample.Sample> recent = new ArrayDeque<>();
    private Instant lastPersistedAt = Instant.EPOCH;
    private int pollsToSkip;

    StatisticsSampler(BrokerQueries queries, StatisticsRepository samples, Clock clock) {
        this.queries = queries;
        this.samples = samples;
        this.clock = clock;
    }

    /** Takes one sample, if it is due. */
    @Scheduled(initialDelay = POLL_INTERVAL_MILLIS, fixedDelay = POLL_INTERVAL_MILLIS)
    void poll() {
        if (pollsToSkip > 0) {
            pollsToSkip--;
            return;
        }
        StatisticsSample.Sample sample = takeSample();
        if (sample == null) {
            return;
        }
        boolean shouldPersist;
        synchronized (recent) {
            recent.addLast(sample);
            Instant from = sample.takenAt().minus(MEMORY_RETENTION);
            while (!recent.isEmpty() && recent.getFirst().takenAt().isBefore(from)) {
                recent.removeFirst();
            }
            shouldPersist = !sample.takenAt().isBefore(lastPersistedAt.plus(PERSIST_INTERVAL));
            lastPersistedAt = shouldPersist ? sample.takenAt() : lastPersistedAt;
        }
        if (shouldPersist) {
            persist(sample);
        }
    }

    /** Returns the samples of the given period up to now, oldest first, downsampled to fit a chart. */
    public List<StatisticsSample.Sample> samplesForLast(Duration span) {
        if (span.compareTo(MEMORY_RETENTION) <= 0) {
            Instant from = clock.instant().minus(span);
            synchronized (recent) {
                return recent.stream()
                        .filter(sample -> !sample.takenAt().isBefore(from))
                        .toList();
            }
        }
        List<StatisticsSample.Sample> all =
                samples.findByTakenAtAfterOrderByTakenAt(clock.instant().minus(span)).stream()
                        .map(StatisticsSample::toSample)
                        .toList();
        int step = Math.max(1, (all.size() + MAX_POINTS - 1) / MAX_POINTS);
        List<StatisticsSample.Sample> downsampled = new ArrayList<>();
        for (int i = 0; i < all.size(); i += step) {
            downsampled.add(all.get(i));
        }
        return downsampled;
    }

    public void deleteAll() {
        synchronized (recent) {
            recent.clear();
        }
        try {
            samples.deleteAllInBatch();
        } catch (DataAccessException e) {
            LOG.warn("Database error: cannot delete the old statistics samples", e);
        }
    }

    private StatisticsSample.@Nullable Sample takeSample() {
        try {
            OverviewView overview = queries.get(ClusterOperations.OVERVIEW.at());
            pollsToSkip = Math.min(MAX_SKIPPED_POLLS, overview.objectTotals().queues() / QUEUES_PER_SKIPPED_POLL);
            MessageStats stats = overview.messageStats();
            return new StatisticsSample.Sample(
                    clock.instant(),
                    overview.queueTotals().ready(),
                    overview.queueTotals().unacked(),
                    stats.perSecond(MessageStats.Counter.PUBLISH),
                    stats.perSecond(MessageStats.Counter.DELIVER_GET),
                    stats.perSecond(MessageStats.Counter.ACK));
        } catch (BrokerUnavailableException | BrokerRefusedException e) {
            LOG.debug("The cluster's statistics cannot be read, so the charts get a gap", e);
            return null;
        }
    }

    /** Stores a sample, and deletes the samples that are older than a week. */
    public void persist(StatisticsSample.Sample sample) {
        try {
            samples.save(new StatisticsSample(sample));
            samples.deleteOlderThan(sample.takenAt().minus(DB_RETENTION));
            storeFailure.resolve("Statistics samples are stored again");
        } catch (DataAccessException e) {
            storeFailure.report("Database error: cannot store a statistics sample", e);
        }
    }
}
