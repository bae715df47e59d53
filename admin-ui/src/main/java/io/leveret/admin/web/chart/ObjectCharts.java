package io.leveret.admin.web.chart;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.MetricHistoryView.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The charts on the page of one object. The nodes keep the values, so every admin shows the same.
 *
 * @param span the chosen one of {@link #spans}
 * @param problem why there are no charts; empty when there are
 */
public record ObjectCharts(List<Chart> charts, String span, String problem) {
    private static final String MINUTE = "1 minute";
    private static final String MINUTES = "10 minutes";
    private static final String HOUR = "1 hour";

    /** The nodes get a reading every five seconds, so a shorter step would show nothing more. */
    private static final Map<String, TimeAxis> STEPS = Map.of(
            MINUTE, new TimeAxis(12, Duration.ofSeconds(5)),
            MINUTES, new TimeAxis(60, Duration.ofSeconds(10)),
            HOUR, new TimeAxis(60, Duration.ofMinutes(1)));

    private static final String RATE = "/s";

    /** A line, with the name that its figure has in the HTTP API. */
    private record Metric(String label, String name) {}

    /** The time axis of a span. */
    private record TimeAxis(int count, Duration length) {}

    /** What a chart shows. */
    private record ChartSpec(String title, String unit, List<Metric> figures) {
        ChartSpec(String title, String unit, Metric... figures) {
            this(title, unit, List.of(figures));
        }
    }

    private static List<ChartSpec> plans(Kind kind) {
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
                                new Metric("Total", "messages"),
                                unacked),
                        new ChartSpec("Message rates", RATE, publish, deliver, ack));
            case EXCHANGE ->
                List.of(new ChartSpec(
                        "Message rates", RATE, new Metric("In", "publish_in"), new Metric("Out", "publish_out")));
            case CONNECTION ->
                List.of(new ChartSpec(
                        "Data rates",
                        Chart.BYTES + RATE,
                        new Metric("From client", "recv_oct"),
                        new Metric("To client", "send_oct")));
            case CHANNEL ->
                List.of(
                        new ChartSpec(
                                "Publishing",
                                RATE,
                                publish,
                                new Metric("Confirm", "confirm"),
                                new Metric("Return", "return_unroutable")),
                        new ChartSpec("Consuming", RATE, deliver, ack, new Metric("Redeliver", "redeliver")),
                        new ChartSpec(
                                "Waiting messages", "", unacked, new Metric("Unconfirmed", "messages_unconfirmed")));
            case NODE -> nodePlans();
        };
    }

    private static List<ChartSpec> nodePlans() {
        return List.of(
                new ChartSpec("Memory", Chart.BYTES, new Metric("Used", "mem_used")),
                new ChartSpec("Disk space", Chart.BYTES, new Metric("Free", "disk_free")),
                new ChartSpec(
                        "Disk traffic",
                        Chart.BYTES + RATE,
                        new Metric("Written", "io_write_bytes"),
                        new Metric("Read", "io_read_bytes")),
                new ChartSpec(
                        "Churn",
                        RATE,
                        new Metric("New connections", "connection_created"),
                        new Metric("New channels", "channel_created"),
                        new Metric("New queues", "queue_created")));
    }

    /**
     * Asks the nodes. The caller has checked that the user may see the object. The rest of the page lives if this fails.
     *
     * @param vhost empty for an object that has none in its name
     */
    public static ObjectCharts of(BrokerQueries queries, PageFrame frame, Kind kind, String vhost, String name) {
        String span =
                STEPS.containsKey(frame.query().value("span")) ? frame.query().value("span") : MINUTES;
        TimeAxis steps = Objects.requireNonNull(STEPS.get(span));
        Duration step = steps.length();
        Duration age = step.multipliedBy(steps.count());
        List<ChartSpec> plans = plans(kind);
        ControlPath path = ControlPath.of("past", kind.word())
                .with("vhost", vhost)
                .with("name", name)
                .with("levels", names(plans, false))
                .with("rates", names(plans, true))
                .with("age", Long.toString(age.toSeconds()))
                .with("step", Long.toString(step.toSeconds()));
        try {
            MetricHistoryView past = queries.get(path, MetricHistoryView.class);
            List<Instant> instants = IntStream.rangeClosed(1, steps.count())
                    .mapToObj(i -> frame.now().minus(step.multipliedBy(steps.count() - i)))
                    .toList();
            return new ObjectCharts(
                    plans.stream().map(plan -> chart(plan, past, instants)).toList(), span, "");
        } catch (BrokerRefusedException | BrokerUnavailableException failure) {
            return new ObjectCharts(List.of(), span, "The charts cannot be read now: " + failure.getMessage());
        }
    }

    /** The spans of time that a user can choose. */
    public List<String> spans() {
        return List.of(MINUTE, MINUTES, HOUR);
    }

    private static String names(List<ChartSpec> plans, boolean areRates) {
        return plans.stream()
                .filter(plan -> plan.unit().endsWith(RATE) == areRates)
                .flatMap(plan -> plan.figures().stream())
                .map(Metric::name)
                .collect(Collectors.joining(","));
    }

    private static Chart chart(ChartSpec plan, MetricHistoryView past, List<Instant> instants) {
        List<Chart.Series> series = new ArrayList<>();
        boolean isKnown = false;
        for (Metric figure : plan.figures()) {
            List<@Nullable Double> kept = past.figures().get(figure.name());
            List<Double> values = new ArrayList<>();
            for (int i = 0; i < instants.size(); i++) {
                Double value = kept == null ? null : kept.get(i);
                isKnown |= value != null;
                values.add(value == null ? Double.NaN : value);
            }
            series.add(new Chart.Series(figure.label(), values, plan.unit()));
        }
        return Chart.of(plan.figures().get(0).name(), plan.title(), isKnown ? instants : List.of(), series);
    }
}
