package io.leveret.node.metrics.prometheus;

import io.leveret.model.Causes;
import io.leveret.node.runtime.Interruption;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.Labels;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves Prometheus scrapes, whether or not the broker is running. Thread-safe. */
final class MetricsServlet extends HttpServlet {
    /** Shorter than Prometheus's default timeout of 10 seconds, so that Prometheus receives the error response. */
    private static final Duration SCRAPE_TIMEOUT = Duration.ofSeconds(8);

    private final MetricsEndpoint endpoint;
    private final Supplier<Optional<BrokerMetrics>> brokerMetrics;
    private final Supplier<Optional<Long>> setAsideCount;
    private final Supplier<Map<String, Long>> clockOffsets;
    private final JvmMetrics jvmMetrics;

    MetricsServlet(
            MetricsEndpoint endpoint,
            Supplier<Optional<BrokerMetrics>> brokerMetrics,
            Supplier<Optional<Long>> setAsideCount,
            Supplier<Map<String, Long>> clockOffsets,
            JvmMetrics jvmMetrics) {
        this.endpoint = endpoint;
        this.brokerMetrics = brokerMetrics;
        this.setAsideCount = setAsideCount;
        this.clockOffsets = clockOffsets;
        this.jvmMetrics = jvmMetrics;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.setContentType(PrometheusTextFormatWriter.CONTENT_TYPE);
        MetricSelection selection;
        try {
            selection = parseSelection(request);
        } catch (IllegalArgumentException e) {
            sendError(response, HttpServletResponse.SC_BAD_REQUEST, String.valueOf(e.getMessage()));
            return;
        }
        if (selection == null) {
            sendError(
                    response,
                    HttpServletResponse.SC_NOT_FOUND,
                    "ask for %1$s, %1$s/per-object or %1$s/detailed".formatted(endpoint.path()));
            return;
        }
        try {
            writeMetrics(selection, new MetricsWriter(selection, response.getOutputStream()));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            sendError(
                    response,
                    HttpServletResponse.SC_SERVICE_UNAVAILABLE,
                    "the broker is stopping, or too busy to respond: " + Causes.describe(e));
        } catch (InterruptedException e) {
            Interruption.restore();
            sendError(response, HttpServletResponse.SC_SERVICE_UNAVAILABLE, "this node is stopping");
        }
    }

    private void writeMetrics(MetricSelection selection, MetricsWriter out)
            throws InterruptedException, ExecutionException, TimeoutException {
        BrokerMetrics broker = brokerMetrics.get().orElse(null);
        if (broker != null) {
            broker.write(broker.scrape(selection, SCRAPE_TIMEOUT), selection, out);
            out.general()
                    .labelled(clockOffsets.get().entrySet(), offset -> Labels.of("peer", offset.getKey()))
                    .gauge(
                            "leveret_clock_offset_seconds",
                            "How far the clock of a node is ahead of this node's",
                            offset -> offset.getValue() / 1000.0);
            out.general().gauge("leveret_metrics_failed", "Series that this scrape had to leave out", out.failures());
        }
        out.general().flag("leveret_node_running", "0 while the broker is stopped or waits to start", broker != null);
        setAsideCount
                .get()
                .ifPresent(count -> out.general()
                        .gauge(
                                "leveret_messages_set_aside",
                                "Messages on this node that wait for restore_set_aside or discard_set_aside",
                                count));
        if (!selection.isDetailed()) {
            out.write(jvmMetrics.scrape());
        }
    }

    private @Nullable MetricSelection parseSelection(HttpServletRequest request) {
        String path = request.getRequestURI();
        if (!path.startsWith(endpoint.path())) {
            return null;
        }
        return switch (path.substring(endpoint.path().length())) {
            case "", "/" -> endpoint.isPerObject() ? MetricSelection.PER_OBJECT : MetricSelection.SUMS;
            case "/per-object" -> MetricSelection.PER_OBJECT;
            case "/detailed" -> MetricSelection.detailed(params(request, "family"), params(request, "vhost"));
            default -> null;
        };
    }

    private static List<String> params(HttpServletRequest request, String name) {
        String[] values = request.getParameterValues(name);
        return values == null ? List.of() : List.of(values);
    }

    private static void sendError(HttpServletResponse response, int status, String reason) throws IOException {
        response.setStatus(status);
        response.getOutputStream().write((reason + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
