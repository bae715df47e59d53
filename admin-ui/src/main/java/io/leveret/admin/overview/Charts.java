package io.leveret.admin.overview;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.cluster.NodeMonitor;
import io.leveret.admin.history.StatisticsSample.Sample;
import io.leveret.admin.history.StatisticsSampler;
import io.leveret.admin.web.chart.Chart;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.model.view.OverviewView;
import io.leveret.model.view.Rate;
import io.leveret.model.view.Samples;
import io.leveret.model.view.Window;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;

/**
 * Builds the overview charts for a user-selected time span. The locally stored samples cover all vhosts and need the
 * monitoring tag. For other users, samples of only their vhosts are fetched from the nodes.
 */
@Component
class Charts {
    private static final Map<String, Duration> SPANS = allSpans();
    private static final String DEFAULT_SPAN = "10 minutes";
    private static final Duration NODE_RETENTION = Duration.ofHours(1);
    private static final int STEPS = 30;
    private static final int MIN_STEP_SECONDS = 5;
    private static final long RATE_WINDOW_MILLIS = 40_000;

    private final StatisticsSampler sampler;
    private final BrokerQueries queries;
    private final NodeMonitor nodeMonitor;
    private final ClusterClock clusterClock;

    Charts(StatisticsSampler sampler, BrokerQueries queries, NodeMonitor nodeMonitor, ClusterClock clusterClock) {
        this.clusterClock = clusterClock;
        this.sampler = sampler;
        this.queries = queries;
        this.nodeMonitor = nodeMonitor;
    }

    /** Returns the time spans available to the current user. */
    static List<String> spans(PageFrame frame) {
        return SPANS.entrySet().stream()
                .filter(span -> frame.isMonitoring() || span.getValue().compareTo(NODE_RETENTION) <= 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the charts. Their lines end at the values of {@code current}, which the page also shows as totals. */
    List<Chart> of(String span, PageFrame frame, OverviewView current) {
        Duration length = Objects.requireNonNull(SPANS.get(spans(frame).contains(span) ? span : DEFAULT_SPAN));
        List<Sample> past = frame.isMonitoring() ? sampler.samplesForLast(length) : fetchSamples(length);
        List<Sample> samples = Stream.concat(
                        past.stream().filter(sample -> sample.takenAt().isBefore(frame.now())),
                        Stream.of(toSample(frame.now(), current)))
                .toList();
        List<Chart.Event> events = nodeMonitor.recentFailures().stream()
                .map(failure ->
                        new Chart.Event(frame.cluster().shortName(failure.node()) + " down", failure.noticedAt()))
                .toList();
        List<Instant> instants = samples.stream().map(Sample::takenAt).toList();
        return List.of(
                Chart.of(
                        "queued-messages",
                        "Queued messages",
                        instants,
                        List.of(
                                series("Ready", samples, Sample::ready, ""),
                                series("Unacked", samples, Sample::unacked, ""),
                                series("Total", samples, sample -> sample.ready() + sample.unacked(), "")),
                        events),
                Chart.of(
                        "message-rates",
                        "Message rates",
                        instants,
                        List.of(
                                series("Incoming", samples, Sample::published, "/s"),
                                series("Deliver", samples, Sample::delivered, "/s"),
                                series("Ack", samples, Sample::acked, "/s")),
                        events));
    }

    private static Sample toSample(Instant now, OverviewView overview) {
        MessageStats stats = overview.messageStats();
        return new Sample(
                now,
                overview.queueTotals().ready(),
                overview.queueTotals().unacked(),
                stats.perSecond(Counter.PUBLISH),
                stats.perSecond(Counter.DELIVER_GET),
                stats.perSecond(Counter.ACK));
    }

    private List<Sample> fetchSamples(Duration span) {
        String step = Long.toString(Math.max(MIN_STEP_SECONDS, span.toSeconds() / STEPS));
        Call<OverviewView> call = ClusterOperations.OVERVIEW.at().allowCached();
        for (Window.Figures group : List.of(Window.Figures.LENGTHS, Window.Figures.MESSAGE_RATES)) {
            call = call.with(group.age(), Long.toString(span.toSeconds())).with(group.interval(), step);
        }
        OverviewView overview = queries.get(call);
        Samples ready = overview.queueTotals().readyRate().samples();
        if (ready == null) {
            return List.of();
        }
        List<Sample> samples = new ArrayList<>();
        Duration offset = clusterClock.offset();
        // Values are ordered newest first. The oldest is used only to compute the first rate.
        for (int i = ready.values().size() - 2; i >= 0; i--) {
            samples.add(new Sample(
                    Instant.ofEpochMilli(ready.newestMillis() - i * ready.everyMillis())
                            .minus(offset),
                    ready.values().get(i),
                    value(overview.queueTotals().unackedRate(), i),
                    perSecond(overview.messageStats(), Counter.PUBLISH, i),
                    perSecond(overview.messageStats(), Counter.DELIVER_GET, i),
                    perSecond(overview.messageStats(), Counter.ACK, i)));
        }
        return samples;
    }

    private static long value(Rate rate, int index) {
        Samples samples = rate.samples();
        return samples == null || index >= samples.values().size()
                ? 0
                : samples.values().get(index);
    }

    /** Returns a rate, averaged over several samples because nodes do not read their counters at exact intervals. */
    private static double perSecond(MessageStats stats, Counter counter, int index) {
        MessageStats.Count count = stats.counts().get(counter);
        Samples samples = count == null ? null : count.rate().samples();
        if (samples == null || index + 1 >= samples.values().size()) {
            return 0;
        }
        int steps = (int)
                Math.min(samples.values().size() - 1 - index, Math.max(1, RATE_WINDOW_MILLIS / samples.everyMillis()));
        long delta = samples.values().get(index) - samples.values().get(index + steps);
        return Math.max(0, delta) * 1000.0 / (steps * samples.everyMillis());
    }

    private static Chart.Series series(String name, List<Sample> samples, ToDoubleFunction<Sample> value, String unit) {
        return new Chart.Series(
                name,
                samples.stream().map(sample -> value.applyAsDouble(sample)).toList(),
                unit);
    }

    private static Map<String, Duration> allSpans() {
        Map<String, Duration> spans = new LinkedHashMap<>();
        spans.put("1 minute", Duration.ofMinutes(1));
        spans.put(DEFAULT_SPAN, Duration.ofMinutes(10));
        spans.put("1 hour", Duration.ofHours(1));
        spans.put("1 day", Duration.ofDays(1));
        spans.put("1 week", Duration.ofDays(7));
        return Collections.unmodifiableMap(spans);
    }
}
