package io.leveret.node.metrics.prometheus;

import io.leveret.model.Causes;
import io.leveret.node.runtime.Interruption;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the requests of Prometheus, in any state of the broker. Any thread. */
final class MetricsServlet extends HttpServlet {
    /** Prometheus gives up after 10 seconds, and should hear the reason before. */
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(8);

    private final MetricsEndpoint endpoint;
    private final Supplier<Optional<BrokerMetrics>> running;
    private final Supplier<Optional<Long>> setAside;
    private final JvmMetrics meters;

    MetricsServlet(
            MetricsEndpoint endpoint,
            Supplier<Optional<BrokerMetrics>> running,
            Supplier<Optional<Long>> setAside,
            JvmMetrics meters) {
        this.endpoint = endpoint;
        this.running = running;
        this.setAside = setAside;
        this.meters = meters;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.setContentType(PrometheusTextFormatWriter.CONTENT_TYPE);
        MetricSelection selection;
        try {
            selection = selection(request);
        } catch (IllegalArgumentException e) {
            refuse(response, HttpServletResponse.SC_BAD_REQUEST, String.valueOf(e.getMessage()));
            return;
        }
        if (selection == null) {
            refuse(
                    response,
                    HttpServletResponse.SC_NOT_FOUND,
                    "ask for %1$s, %1$s/per-object or %1$s/detailed".formatted(endpoint.path()));
            return;
        }
        try {
            answer(selection, new MetricsWriter(selection, response.getOutputStream()));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            refuse(
                    response,
                    HttpServletResponse.SC_SERVICE_UNAVAILABLE,
                    "the broker is stopping, or too busy to respond: " + Causes.describe(e));
        } catch (InterruptedException e) {
            Interruption.keep();
            refuse(response, HttpServletResponse.SC_SERVICE_UNAVAILABLE, "this node is stopping");
        }
    }

    private void answer(MetricSelection selection, MetricsWriter out)
            throws InterruptedException, ExecutionException, TimeoutException {
        BrokerMetrics broker = running.get().orElse(null);
        if (broker != null) {
            broker.write(broker.scrape(selection, ANSWER_WITHIN), selection, out);
            out.general().gauge("leveret_metrics_failed", "Series that this scrape had to leave out", out.failures());
        }
        out.general().flag("leveret_node_running", "0 while the broker is stopped or waits to start", broker != null);
        setAside.get()
                .ifPresent(count -> out.general()
                        .gauge(
                                "leveret_messages_set_aside",
                                "Messages on this node that wait for restore_set_aside or discard_set_aside",
                                count));
        if (!selection.isDetailed()) {
            out.write(meters.scrape());
        }
    }

    private @Nullable MetricSelection selection(HttpServletRequest request) {
        String path = request.getRequestURI();
        if (!path.startsWith(endpoint.path())) {
            return null;
        }
        return switch (path.substring(endpoint.path().length())) {
            case "", "/" -> endpoint.isPerObject() ? MetricSelection.PER_OBJECT : MetricSelection.SUMS;
            case "/per-object" -> MetricSelection.PER_OBJECT;
            case "/detailed" -> MetricSelection.detailed(values(request, "family"), values(request, "vhost"));
            default -> null;
        };
    }

    private static List<String> values(HttpServletRequest request, String name) {
        String[] values = request.getParameterValues(name);
        return values == null ? List.of() : List.of(values);
    }

    private static void refuse(HttpServletResponse response, int status, String reason) throws IOException {
        response.setStatus(status);
        response.getOutputStream().write((reason + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
