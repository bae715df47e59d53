package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.view.FeatureView;
import io.leveret.model.view.MemoryParts;
import io.leveret.model.view.NodeView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves /api/nodes, and enables feature flags. */
@Api
class NodeApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    NodeApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/nodes")
    Object nodes(HttpServletRequest request) {
        return ListQuery.unpaged(request)
                .apply(queries.get(SampleWindows.of(request, NodeOperations.LIST.at())).stream()
                        .map(node -> toJson(node, "true".equals(request.getParameter("memory"))))
                        .toList());
    }

    @GetMapping("/nodes/{name}")
    Object node(@PathVariable String name, HttpServletRequest request) {
        return ListQuery.selectColumns(
                request,
                toJson(
                        queries.get(SampleWindows.of(request, NodeOperations.GET.at(name))),
                        "true".equals(request.getParameter("memory"))));
    }

    @GetMapping("/nodes/{name}/memory")
    Object memory(@PathVariable String name) {
        Map<String, Object> memory = queries.get(NodeOperations.GET.at(name)).memory();
        return Map.of("memory", memory == null ? "not_available" : MemoryParts.completed(memory));
    }

    @GetMapping("/nodes/{name}/memory/relative")
    Object relativeMemory(@PathVariable String name) {
        Map<String, Object> memory = queries.get(NodeOperations.GET.at(name)).memory();
        return Map.of("memory", memory == null ? "not_available" : MemoryParts.percentages(memory));
    }

    /** Converts a node to the JSON that HTTP API clients expect, with the counters as top-level fields. */
    private static JsonNode toJson(NodeView node, boolean withMemory) {
        ObjectNode json = (ObjectNode) Json.toTree(node);
        if (json.remove("counters") instanceof ObjectNode counters) {
            json.setAll(counters);
        }
        if (json.remove("io_times") instanceof ObjectNode times) {
            json.setAll(times);
        }
        json.remove("memory");
        if (withMemory && node.memory() != null) {
            json.set("memory", Json.toTree(MemoryParts.completed(node.memory())));
        }
        return json;
    }

    /** Always empty: Leveret supports the features that RabbitMQ 3.13 deprecates, such as mirrored queues. */
    @GetMapping({"/deprecated-features", "/deprecated-features/used"})
    Object deprecatedFeatures() {
        return List.of();
    }

    /** Does nothing, and records no change, if the flag is already enabled. */
    @PutMapping("/feature-flags/{name}/enable")
    ResponseEntity<Object> enable(@PathVariable String name) {
        FeatureView flag = queries.get(ClusterOperations.LIST_FEATURES.at()).stream()
                .filter(feature -> feature.name().equals(name))
                .findFirst()
                .orElseThrow(() -> ApiException.badRequest("there is no feature flag '" + name + "'"));
        return flag.state().equals("enabled")
                ? ResponseEntity.noContent().build()
                : ApiResponses.of(commands.apply(ClusterOperations.ENABLE_FEATURE.at(name)));
    }
}
