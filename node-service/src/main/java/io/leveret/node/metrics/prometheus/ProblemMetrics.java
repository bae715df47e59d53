package io.leveret.node.metrics.prometheus;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.NodeClock;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the list of problems. Collecting it involves the other nodes, so a separate thread does that, and a scrape uses
 * the previous list if the new one is late. Without a recent list it writes nothing, and the shipped rules then fall
 * back on other metrics. Thread-safe. At most one collection runs at a time.
 */
public final class ProblemMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemMetrics.class);

    /** Enough objects to find this node among the affected ones. */
    private static final ProblemQuery QUERY = ProblemQuery.ALL.withLimit(100);

    /** Short enough for a scrape timeout of one second. */
    private static final Duration WAIT = Duration.ofMillis(500);

    /** Together with the timeout of the statistics, still below Prometheus's default of 10 seconds. */
    private static final Duration WAIT_WITHOUT_LIST = Duration.ofMillis(1_500);

    private static final Duration MAX_AGE = Duration.ofMinutes(2);

    /** The range of the rates in the shipped rules. */
    private static final Duration DISCARD_WINDOW = Duration.ofMinutes(5);

    private static final List<MessageOutcome> DISCARD_REASONS = Stream.of(MessageOutcome.values())
            .filter(outcome -> outcome.category() == MessageOutcome.Category.DISCARDED)
            .toList();

    private final Function<ProblemQuery, ProblemList> problems;
    private final Function<Duration, Map<MessageOutcome, Long>> discarding;
    private final NodeClock clock;
    private final ProblemSeries series;
    private final BlockingThread thread = new BlockingThread("problem-metrics", this::onFailure);
    private CountDownLatch collection = new CountDownLatch(0);
    private volatile @Nullable Sample latest;
    private volatile boolean isFailing;

    /** The series of one list. */
    record Sample(
            List<ProblemSeries.Row> rows,
            int unknownNodes,
            Map<MessageOutcome, Long> discarding,
            long timestampNanos) {}

    /**
     * @param problems may block
     * @param discarding counts by reason the objects that had an unexpected discard within the given time
     */
    public ProblemMetrics(
            Function<ProblemQuery, ProblemList> problems,
            Function<Duration, Map<MessageOutcome, Long>> discarding,
            NodeName localNode,
            NodeClock clock) {
        this.problems = problems;
        this.discarding = discarding;
        this.clock = clock;
        this.series = new ProblemSeries(localNode.value());
    }

    /** Starts a collection unless one is running, waits briefly for it, and returns the latest list if it is recent. */
    @Nullable
    Sample sample() throws InterruptedException {
        Duration wait = recentSample() == null ? WAIT_WITHOUT_LIST : WAIT;
        if (!startCollection().await(wait.toNanos(), TimeUnit.NANOSECONDS)) {
            LOG.debug("the list of problems took longer than {} ms, so the scrape does not wait", wait.toMillis());
        }
        return recentSample();
    }

    private @Nullable Sample recentSample() {
        Sample sample = latest;
        return sample != null && clock.nanoTime() - sample.timestampNanos < MAX_AGE.toNanos() ? sample : null;
    }

    private synchronized CountDownLatch startCollection() {
        if (collection.getCount() == 0) {
            collection = new CountDownLatch(1);
            thread.execute(this::collect);
            // A separate task, so that it also follows a failure.
            thread.execute(collection::countDown);
        }
        return collection;
    }

    private void collect() {
        ProblemList list = problems.apply(QUERY);
        long now = clock.nanoTime();
        latest =
                new Sample(series.update(list, now), list.unknownNodes().size(), discarding.apply(DISCARD_WINDOW), now);
        isFailing = false;
    }

    private void onFailure(Throwable failure) {
        // Log only the first of consecutive failures.
        if (!isFailing) {
            LOG.warn("cannot collect the list of problems, so scrapes omit it", failure);
        }
        isFailing = true;
        latest = null;
    }

    static void write(Sample sample, MetricsWriter out) {
        out.general()
                .labelled(
                        sample.rows,
                        row -> Labels.of("kind", row.kind(), "severity", row.severity(), "cause", row.cause()))
                .gauge(
                        "leveret_problems",
                        "Objects that have a problem, in the whole cluster",
                        ProblemSeries.Row::count);
        out.general()
                .gauge(
                        "leveret_problems_unknown_nodes",
                        "Running nodes whose problems are missing from the list",
                        sample.unknownNodes);
        out.general()
                .labelled(DISCARD_REASONS, reason -> Labels.of("reason", reason.word()))
                .gauge(
                        "leveret_cluster_objects_discarding",
                        "Queues and exchanges with a discard in the last five minutes that is not silenced, acknowledged or intended",
                        reason -> sample.discarding.getOrDefault(reason, 0L));
    }
}
