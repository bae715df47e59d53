package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Exports and imports definitions: see {@code docs/reference/definitions.md}. */
public final class DefinitionsResource {
    private final ResourceContext resources;

    /** The imports of this node. Bound: one for each thread of the HTTP server. */
    private final Map<ControlRequest, ImportProgress> underWay = new ConcurrentHashMap<>();

    public DefinitionsResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(
                        "GET",
                        "definitions",
                        request -> HandlerResponse.of(DefinitionsExport.all(
                                resources.cluster().image().definitions(),
                                resources.scope().version())))
                .add("GET", "definitions/{vhost}", this::exportVhost)
                .add("POST", "definitions", request -> importAll(request, null))
                .add("POST", "definitions/{vhost}", this::importVhost)
                .add("GET", "imports", request -> HandlerResponse.of(importsOfAllNodes()))
                .add("GET", "node/imports", request -> HandlerResponse.of(List.copyOf(underWay.values())));
    }

    private List<ImportProgress> importsOfAllNodes() {
        return resources.cluster().ofAllNodes(underWay.values(), "/node/imports", ImportProgress.class);
    }

    private HandlerResponse exportVhost(ControlRequest request) {
        var image = resources.cluster().image().definitions();
        if (image.vhost(request.vhost()) == null) {
            throw ControlApiException.badRequest("vhost_not_found");
        }
        return HandlerResponse.of(DefinitionsExport.of(image, request.vhost()));
    }

    private HandlerResponse importVhost(ControlRequest request) {
        if (resources.cluster().image().definitions().vhost(request.vhost()) == null) {
            throw ControlApiException.noVhost();
        }
        return importAll(request, request.vhost());
    }

    /** @param only the vhost of all objects in the file; null when each object names its own */
    private HandlerResponse importAll(ControlRequest request, @Nullable VhostName only) {
        String node = resources.scope().store().localNode().value();
        BiConsumer<Integer, Integer> progress =
                (done, total) -> underWay.put(request, new ImportProgress(node, request.author(), done, total));
        try {
            progress.accept(0, 0);
            return importAll(request, only, progress);
        } finally {
            underWay.remove(request);
        }
    }

    private HandlerResponse importAll(
            ControlRequest request, @Nullable VhostName only, BiConsumer<Integer, Integer> progress) {
        JsonNode file = Json.parse(request.body());
        if (!file.isObject()) {
            throw ControlApiException.badRequest("failed_to_parse_json");
        }
        DefinitionsFile objects = new DefinitionsFile(only).add("", file);
        DefinitionsImport planned = DefinitionsImport.plan(
                resources.writable(),
                request.flag("restore") ? objects : objects.withoutReservedQueues(),
                request.permissionHolder());
        boolean isDryRun = request.flag("dry-run");
        boolean isReported = isDryRun || request.flag("report");
        if (planned.isRefused()) {
            ImportReport report = planned.report();
            ControlApiException refusal = ControlApiException.badRequest(String.join("\n", report.faults()));
            Map<String, Object> body = refusal.body();
            if (isReported) {
                body.put("report", report);
            }
            return new HandlerResponse(refusal.status(), body, Map.of());
        }
        if (!isDryRun) {
            planned.apply(request.author(), done -> progress.accept(done, planned.changes()))
                    .log("user '" + request.author() + "'");
            // Objects that already existed were not submitted, and an earlier import of them may still be under way.
            Await.result(resources.writable().store().whenPropagated());
        }
        return isReported ? HandlerResponse.of(planned.report()) : HandlerResponse.done();
    }
}
