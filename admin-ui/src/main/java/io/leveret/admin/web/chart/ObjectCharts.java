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
    private static final Map<String, Steps> STEPS = Map.of(
            MINUTE, new Steps(12, Duration.ofSeconds(5)),
            MINUTES, new Steps(60, Duration.ofSeconds(10)),
            HOUR, new Steps(60, Duration.ofMinutes(1)));

    private static final String RATE = "/s";

    /** A line, with the name that its figure has in the HTTP API. */
    private record Figure(String label, String name) {}

    /** The time axis of a span. */
    private record Steps(int count, Duration length) {}

    /** What a chart shows. */
    private record Plan(String title, String unit, List<Figure> figures) {
        Plan(String title, String unit, Figure... figures) {
            this(title, unit, List.of(figures));
        }
    }

    private static List<Plan> plans(Kind kind) {
        Figure unacked = new Figure("Unacked", "messages_unacknowledged");
        Figure publish = new Figure("Publish", "publish");
        Figure deliver = new Figure("Deliver", "deliver_get");
        Figure ack = new Figure("Ack", "ack");
        return switch (kind) {
            case QUEUE ->
                List.of(
                        new Plan(
                                "Queued messages",
                                "",
                                new Figure("Ready", "messages_ready"),
                                new Figure("Total", "messages"),
                                unacked),
                        new Plan("Message rates", RATE, publish, deliver, ack));
            case EXCHANGE ->
                List.of(new Plan(
                        "Message rates", RATE, new Figure("In", "publish_in"), new Figure("Out", "publish_out")));
            case CONNECTION ->
                List.of(new Plan(
                        "Data rates",
                        Chart.BYTES + RATE,
                        new Figure("From client", "recv_oct"),
                        new Figure("To client", "send_oct")));
            case CHANNEL ->
                List.of(
                        new Plan(
                                "Publishing",
                                RATE,
                                publish,
                                new Figure("Confirm", "confirm"),
                                new Figure("Return", "return_unroutable")),
                        new Plan("Consuming", RATE, deliver, ack, new Figure("Redeliver", "redeliver")),
                        new Plan("Waiting messages", "", unacked, new Figure("Unconfirmed", "messages_unconfirmed")));
            case NODE -> nodePlans();
        };
    }

    private static List<Plan> nodePlans() {
        return List.of(
                new Plan("Memory", Chart.BYTES, new Figure("Used", "mem_used")),
                new Plan("Disk space", Chart.BYTES, new Figure("Free", "disk_free")),
                new Plan(
                        "Disk traffic",
                        Chart.BYTES + RATE,
                        new Figure("Written", "io_write_bytes"),
                        new Figure("Read", "io_read_bytes")),
                new Plan(
                        "Churn",
                        RATE,
                        new Figure("New connections", "connection_created"),
                        new Figure("New channels", "channel_created"),
                        new Figure("New queues", "queue_created")));
    }

    /**
     * Asks the nodes. The caller has checked that the user may see the object. The rest of the page lives if this fails.
     *
     * @param vhost empty for an object that has none in its name
     */
    public static ObjectCharts of(BrokerQueries queries, PageFrame frame, Kind kind, String vhost, String name) {
        String span =
                STEPS.containsKey(frame.query().value("span")) ? frame.query().value("span") : MINUTES;
        Steps steps = Objects.requireNonNull(STEPS.get(span));
        Duration step = steps.length();
        Duration age = step.multipliedBy(steps.count());
        List<Plan> plans = plans(kind);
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

    private static String names(List<Plan> plans, boolean areRates) {
        return plans.stream()
                .filter(plan -> plan.unit().endsWith(RATE) == areRates)
                .flatMap(plan -> plan.figures().stream())
                .map(Figure::name)
                .collect(Collectors.joining(","));
    }

    private static Chart chart(Plan plan, MetricHistoryView past, List<Instant> instants) {
        List<Chart.Series> series = new ArrayList<>();
        boolean isKnown = false;
        for (Figure figure : plan.figures()) {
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
