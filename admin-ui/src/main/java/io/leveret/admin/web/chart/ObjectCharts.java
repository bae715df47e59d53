package io.leveret.admin.web.chart;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.MetricHistoryView.Kind;
import io.leveret.model.view.QueueView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The charts on an object's detail page, for one time span. The broker nodes store the samples, so all admin instances
 * show the same data. {@code problem} is the error message if the charts are unavailable, or else empty.
 */
public record ObjectCharts(List<Chart> charts, String span, String problem) {
    private static final String ONE_MINUTE = "1 minute";
    private static final String TEN_MINUTES = "10 minutes";
    private static final String ONE_HOUR = "1 hour";

    /** The time axis for each selectable span. The smallest step matches the nodes' sampling interval. */
    private static final Map<String, TimeAxis> AXES_BY_SPAN = Map.of(
            ONE_MINUTE, new TimeAxis(12, Duration.ofSeconds(5)),
            TEN_MINUTES, new TimeAxis(60, Duration.ofSeconds(10)),
            ONE_HOUR, new TimeAxis(60, Duration.ofMinutes(1)));

    private static final String PER_SECOND = "/s";

    /** A chart line, with the name of its metric in the HTTP API. */
    private record Metric(String label, String name) {}

    /** The object whose charts are drawn. */
    private record Subject(Kind kind, String vhost, String name, CurrentValues current, List<Chart.Event> events) {}

    /** The number and length of the steps on the time axis. */
    private record TimeAxis(int count, Duration step) {}

    /** The title, unit and metrics of a chart. */
    private record ChartSpec(String title, String unit, List<Metric> metrics) {
        ChartSpec(String title, String unit, Metric... metrics) {
            this(title, unit, List.of(metrics));
        }
    }

    private static List<ChartSpec> specsFor(Kind kind) {
        Metric unacked = new Metric("Unacked", "messages_unacknowledged");
        Metric publish = new Metric("Publish", "publish");
        Metric deliver = new Metric("Deliver", "deliver_get");
        Metric ack = new Metric("Ack", "ack");
        return switch (kind) {
            case QUEUE ->
                List.of(
                        new ChartSpec(
                                "Queued messages",
                                "",
                                new Metric("Ready", "messages_ready"),
                                unacked,
                                new Metric("Total", "messages")),
                        new ChartSpec("Message rates", PER_SECOND, new Metric("Incoming", "publish"), deliver, ack));
            case EXCHANGE ->
                List.of(new ChartSpec(
                        "Message rates", PER_SECOND, new Metric("In", "publish_in"), new Metric("Out", "publish_out")));
            case CONNECTION ->
                List.of(new ChartSpec(
                        "Data rates",
                        Chart.BYTES + PER_SECOND,
                        new Metric("From client", "recv_oct"),
                        new Metric("To client", "send_oct")));
            case CHANNEL ->
                List.of(
                        new ChartSpec(
                                "Publishing",
                                PER_SECOND,
                                publish,
                                new Metric("Confirm", "confirm"),
                                new Metric("Return", "return_unroutable")),
                        new ChartSpec("Consuming", PER_SECOND, deliver, ack, new Metric("Redeliver", "redeliver")),
                        new ChartSpec(
                                "Waiting messages", "", unacked, new Metric("Unconfirmed", "messages_unconfirmed")));
            case NODE -> nodeSpecs();
        };
    }

    private static List<ChartSpec> nodeSpecs() {
        return List.of(
                new ChartSpec("Memory", Chart.BYTES, new Metric("Used", "mem_used")),
                new ChartSpec("Disk space", Chart.BYTES, new Metric("Free", "disk_free")),
                new ChartSpec(
                        "Disk traffic",
                        Chart.BYTES + PER_SECOND,
                        new Metric("Written", "io_write_bytes"),
                        new Metric("Read", "io_read_bytes")),
                new ChartSpec(
                        "Churn",
                        PER_SECOND,
                        new Metric("New connections", "connection_created"),
                        new Metric("New channels", "channel_created"),
                        new Metric("New queues", "queue_created")));
    }

    /**
     * Fetches the charts from the nodes. The vhost is empty for a cluster-wide object. The caller must have checked
     * access. A failure does not affect the rest of the page.
     */
    public static ObjectCharts of(
            BrokerQueries queries, PageFrame frame, Kind kind, String vhost, String name, CurrentValues current) {
        return of(queries, frame, new Subject(kind, vhost, name, current, List.of()), (history, step) -> history);
    }

    /** Fetches the charts of a queue, which continue across changes of its leader, and mark them. */
    public static ObjectCharts ofQueue(
            BrokerQueries queries, PageFrame frame, QueueView queue, QueueChartHistory past) {
        List<Chart.Event> events = past.leaderChanges(queue).stream()
                .map(time -> new Chart.Event("New leader", time))
                .toList();
        return of(
                queries,
                frame,
                new Subject(Kind.QUEUE, queue.vhost(), queue.name(), CurrentValues.of(queue), events),
                (history, step) -> past.complete(queue, history, frame.now(), step));
    }

    private static ObjectCharts of(
            BrokerQueries queries,
            PageFrame frame,
            Subject subject,
            BiFunction<MetricHistoryView, Duration, MetricHistoryView> completer) {
        String span = AXES_BY_SPAN.containsKey(frame.query().value("span"))
                ? frame.query().value("span")
                : TEN_MINUTES;
        TimeAxis axis = Objects.requireNonNull(AXES_BY_SPAN.get(span));
        Duration step = axis.step();
        Duration age = step.multipliedBy(axis.count());
        List<ChartSpec> specs = specsFor(subject.kind());
        Call<MetricHistoryView> call = ClusterOperations.METRIC_HISTORY
                .at(subject.kind().word())
                .with("vhost", subject.vhost())
                .with("name", subject.name())
                .with("levels", metricNames(specs, false))
                .with("rates", metricNames(specs, true))
                .with("age", Long.toString(age.toSeconds()))
                .with("step", Long.toString(step.toSeconds()));
        try {
            MetricHistoryView history = completer.apply(queries.get(call), step);
            List<Instant> instants = IntStream.rangeClosed(1, axis.count())
                    .mapToObj(i -> frame.now().minus(step.multipliedBy(axis.count() - i)))
                    .toList();
            return new ObjectCharts(
                    specs.stream()
                            .map(spec -> chart(spec, history, instants, subject))
                            .toList(),
                    span,
                    "");
        } catch (BrokerRefusedException | BrokerUnavailableException e) {
            return new ObjectCharts(List.of(), span, "The charts cannot be read now: " + e.getMessage());
        }
    }

    /** Returns the selectable time spans. */
    public List<String> spans() {
        return List.of(ONE_MINUTE, TEN_MINUTES, ONE_HOUR);
    }

    private static String metricNames(List<ChartSpec> specs, boolean selectRates) {
        return specs.stream()
                .filter(spec -> spec.unit().endsWith(PER_SECOND) == selectRates)
                .flatMap(spec -> spec.metrics().stream())
                .map(Metric::name)
                .collect(Collectors.joining(","));
    }

    private static Chart chart(ChartSpec spec, MetricHistoryView history, List<Instant> instants, Subject subject) {
        List<Chart.Series> series = new ArrayList<>();
        boolean hasData = false;
        for (Metric metric : spec.metrics()) {
            List<@Nullable Double> samples = history.figures().get(metric.name());
            List<Double> values = new ArrayList<>();
            for (int i = 0; i < instants.size(); i++) {
                Double value = samples == null ? null : samples.get(i);
                hasData |= value != null;
                values.add(value == null ? Double.NaN : value);
            }
            Double current = subject.current().byMetric().get(metric.name());
            if (current != null) {
                values.set(values.size() - 1, current);
            }
            series.add(new Chart.Series(metric.label(), values, spec.unit()));
        }
        return Chart.of(
                spec.metrics().get(0).name(), spec.title(), hasData ? instants : List.of(), series, subject.events());
    }
}
