package io.leveret.node.control.resource.cluster;

import io.leveret.model.PercentEncoding;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.Window;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.metrics.MetricHistory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Routes that serve the last few minutes of metrics for one object, such as a queue, for the UI's charts. */
public final class MetricHistoryResource {
    private static final int MAX_METRICS = 32;

    private final ResourceContext resources;
    private final Supplier<LocalStatistics> statistics;

    public MetricHistoryResource(ResourceContext resources, Supplier<LocalStatistics> statistics) {
        this.resources = resources;
        this.statistics = statistics;
    }

    public void addTo(Routes routes) {
        routes.add(ClusterOperations.METRIC_HISTORY, this::clusterHistory)
                .add(PeerOperations.METRIC_HISTORY, request -> HandlerResponse.ok(localHistory(request)));
    }

    private HandlerResponse clusterHistory(ControlRequest request) {
        MetricHistoryView history = localHistory(request);

        String path = PeerOperations.METRIC_HISTORY.path(request.pathParam("kind"))
                + request.query().entrySet().stream()
                        .map(entry ->
                                PercentEncoding.encode(entry.getKey()) + "=" + PercentEncoding.encode(entry.getValue()))
                        .collect(Collectors.joining("&", "?", ""));
        for (JsonNode response : resources
                .cluster()
                .tryGetAll(resources.cluster().otherLiveNodes(), path)
                .values()) {
            history = history.with(Json.convert(response, MetricHistoryView.class), kind(request));
        }
        return HandlerResponse.ok(history);
    }

    private MetricHistoryView localHistory(ControlRequest request) {
        Map<String, String> query = request.query();
        MetricHistory history;
        try {
            Window window = new Window(
                    Integer.parseInt(query.getOrDefault("age", "0")),
                    Integer.parseInt(query.getOrDefault("step", "0")));
            history = statistics
                    .get()
                    .history(kind(request), query.getOrDefault("vhost", ""), query.getOrDefault("name", ""), window);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest("invalid vhost, name, age or step: " + e.getMessage());
        }
        Map<String, List<@Nullable Double>> series = new LinkedHashMap<>();
        names(query, "levels").forEach(name -> series.put(name, history.gaugeValues(name)));
        names(query, "rates").forEach(name -> series.put(name, history.rates(name)));
        return new MetricHistoryView(series);
    }

    private static MetricHistoryView.Kind kind(ControlRequest request) {
        return Stream.of(MetricHistoryView.Kind.values())
                .filter(kind -> kind.word().equals(request.pathParam("kind")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private static List<String> names(Map<String, String> query, String parameter) {
        String list = query.getOrDefault(parameter, "");
        List<String> names = list.isEmpty() ? List.of() : List.of(list.split(",", -1));
        if (names.size() > MAX_METRICS) {
            throw ControlApiException.badRequest("too many metrics in " + parameter + " (at most " + MAX_METRICS + ")");
        }
        return names;
    }
}
