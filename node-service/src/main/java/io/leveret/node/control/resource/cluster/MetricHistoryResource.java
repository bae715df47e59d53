package io.leveret.node.control.resource.cluster;

import io.leveret.model.PercentEncoding;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.Window;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.metrics.MetricHistory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The last minutes of one object, for charts. */
public final class MetricHistoryResource {
    private static final int FIGURES_MAX = 32;

    private final ResourceContext resources;

    public MetricHistoryResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "past/{kind}", this::everywhere)
                .add("GET", "node/past/{kind}", request -> HandlerResponse.of(here(request)));
    }

    private HandlerResponse everywhere(ControlRequest request) {
        MetricHistoryView past = here(request);

        String path = PercentEncoding.path("node", "past", request.part("kind"))
                + request.query().entrySet().stream()
                        .map(each ->
                                PercentEncoding.encode(each.getKey()) + "=" + PercentEncoding.encode(each.getValue()))
                        .collect(Collectors.joining("&", "?", ""));
        for (JsonNode answer :
                resources.cluster().glances(resources.cluster().others(), path).values()) {
            past = past.with(Json.convert(answer, MetricHistoryView.class), kind(request));
        }
        return HandlerResponse.of(past);
    }

    private MetricHistoryView here(ControlRequest request) {
        Map<String, String> query = request.query();
        MetricHistory past;
        try {
            Window window = new Window(
                    Integer.parseInt(query.getOrDefault("age", "0")),
                    Integer.parseInt(query.getOrDefault("step", "0")));
            past = resources
                    .scope()
                    .figures()
                    .past(kind(request), query.getOrDefault("vhost", ""), query.getOrDefault("name", ""), window);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest("invalid vhost, name, age or step: " + e.getMessage());
        }
        Map<String, List<@Nullable Double>> figures = new LinkedHashMap<>();
        names(query, "levels").forEach(name -> figures.put(name, past.levels(name)));
        names(query, "rates").forEach(name -> figures.put(name, past.rates(name)));
        return new MetricHistoryView(figures);
    }

    private static MetricHistoryView.Kind kind(ControlRequest request) {
        return Stream.of(MetricHistoryView.Kind.values())
                .filter(kind -> kind.word().equals(request.part("kind")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private static List<String> names(Map<String, String> query, String parameter) {
        String list = query.getOrDefault(parameter, "");
        List<String> names = list.isEmpty() ? List.of() : List.of(list.split(",", -1));
        if (names.size() > FIGURES_MAX) {
            throw ControlApiException.badRequest("too many metrics in " + parameter + " (at most " + FIGURES_MAX + ")");
        }
        return names;
    }
}
