package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterMutations;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.admin.web.text.Json;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.view.FeatureView;
import io.leveret.model.view.MemoryParts;
import io.leveret.model.view.NodeView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves /api/nodes, and the endpoints for feature flags and rebalancing. */
@Api
class NodeApi {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    NodeApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/nodes")
    @RequiresTag(Tag.MONITORING)
    Object nodes(HttpServletRequest request) {
        return ListQuery.unpaged(request)
                .apply(queries.list(SampleWindows.of(request, ControlPath.of("nodes")), NodeView.class).stream()
                        .map(node -> toJson(node, "true".equals(request.getParameter("memory"))))
                        .toList());
    }

    @GetMapping("/nodes/{name}")
    @RequiresTag(Tag.MONITORING)
    Object node(@PathVariable String name, HttpServletRequest request) {
        return ListQuery.selectColumns(
                request,
                toJson(
                        find(SampleWindows.of(request, ControlPath.of("nodes", name))),
                        "true".equals(request.getParameter("memory"))));
    }

    @GetMapping("/nodes/{name}/memory")
    @RequiresTag(Tag.MONITORING)
    Object memory(@PathVariable String name) {
        Map<String, Object> memory = find(ControlPath.of("nodes", name)).memory();
        return Map.of("memory", memory == null ? "not_available" : MemoryParts.completed(memory));
    }

    @GetMapping("/nodes/{name}/memory/relative")
    @RequiresTag(Tag.MONITORING)
    Object relativeMemory(@PathVariable String name) {
        Map<String, Object> memory = find(ControlPath.of("nodes", name)).memory();
        return Map.of("memory", memory == null ? "not_available" : MemoryParts.percentages(memory));
    }

    private NodeView find(ControlPath path) {
        return ApiException.orNotFound(queries.find(path, NodeView.class));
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

    @GetMapping("/feature-flags")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object features() {
        return queries.list(ControlPath.of("feature-flags"), FeatureView.class);
    }

    /** Always empty: Leveret supports the features that RabbitMQ 3.13 deprecates, such as mirrored queues. */
    @GetMapping({"/deprecated-features", "/deprecated-features/used"})
    @RequiresTag(Tag.ADMINISTRATOR)
    Object deprecatedFeatures() {
        return List.of();
    }

    /** Does nothing, and records no change, if the flag is already enabled. */
    @PutMapping("/feature-flags/{name}/enable")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> enable(@PathVariable String name) {
        FeatureView flag = queries.list(ControlPath.of("feature-flags"), FeatureView.class).stream()
                .filter(feature -> feature.name().equals(name))
                .findFirst()
                .orElseThrow(() -> ApiException.badRequest("there is no feature flag '" + name + "'"));
        return flag.state().equals("enabled")
                ? ResponseEntity.noContent().build()
                : ApiResponses.of(commands.apply(ClusterMutations.enableFeature(name)));
    }

    @PostMapping("/rebalance/queues")
    @RequiresTag(Tag.ADMINISTRATOR)
    ResponseEntity<Object> rebalance(
            @RequestParam(name = "by", required = false) @Nullable String by,
            @RequestParam(name = "leaders-only", defaultValue = "false") boolean isLeadersOnly) {
        return ApiResponses.of(commands.apply(ClusterMutations.rebalance(by, isLeadersOnly)));
    }

    @GetMapping("/rebalance/plan")
    @RequiresTag(Tag.ADMINISTRATOR)
    Object rebalancePlan(
            @RequestParam(name = "by", required = false) @Nullable String by,
            @RequestParam(name = "leaders-only", defaultValue = "false") boolean isLeadersOnly) {
        return queries.get(ClusterMutations.rebalancePlan(by, isLeadersOnly), RebalancePlan.class);
    }
}
