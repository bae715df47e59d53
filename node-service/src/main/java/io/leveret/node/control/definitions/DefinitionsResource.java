package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.PeerOperations;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * HTTP endpoints that export and import definitions. An import responds only when it is complete, because RabbitMQ's
 * clients do not poll. See {@code docs/reference/definitions.md}.
 */
public final class DefinitionsResource {
    private final ResourceContext resources;
    private final Supplier<String> version;
    private final Supplier<LocalDefinitions> localDefinitions;

    /** Imports in progress on this node. Holds at most one entry per HTTP server thread. */
    private final Map<ControlRequest, ImportProgress> activeImports = new ConcurrentHashMap<>();

    public DefinitionsResource(
            ResourceContext resources, Supplier<String> version, Supplier<LocalDefinitions> localDefinitions) {
        this.resources = resources;
        this.version = version;
        this.localDefinitions = localDefinitions;
    }

    public void addTo(Routes routes) {
        routes.add(
                        DefinitionOperations.EXPORT,
                        request -> HandlerResponse.ok(DefinitionsExport.exportAll(
                                resources.cluster().image().definitions(), version.get())))
                .add(DefinitionOperations.EXPORT_VHOST, this::exportVhost)
                .add(DefinitionOperations.IMPORT, request -> importAll(request, null))
                .add(DefinitionOperations.IMPORT_VHOST, this::importVhost)
                .add(DefinitionOperations.IMPORTS, request -> HandlerResponse.ok(importsOfAllNodes()))
                .add(PeerOperations.IMPORTS, request -> HandlerResponse.ok(List.copyOf(activeImports.values())));
    }

    private List<ImportProgress> importsOfAllNodes() {
        return resources.cluster().collectAll(activeImports.values(), PeerOperations.IMPORTS);
    }

    private HandlerResponse exportVhost(ControlRequest request) {
        var image = resources.cluster().image().definitions();
        if (image.vhost(request.vhost()) == null) {
            throw ControlApiException.badRequest("vhost_not_found");
        }
        return HandlerResponse.ok(DefinitionsExport.exportVhost(image, request.vhost()));
    }

    private HandlerResponse importVhost(ControlRequest request) {
        if (resources.cluster().image().definitions().vhost(request.vhost()) == null) {
            throw ControlApiException.vhostNotFound();
        }
        return importAll(request, request.vhost());
    }

    /** @param vhost the vhost to import all objects into; null to use each object's vhost field */
    private HandlerResponse importAll(ControlRequest request, @Nullable VhostName vhost) {
        String node = resources.store().localNode().value();
        BiConsumer<Integer, Integer> progress =
                (done, total) -> activeImports.put(request, new ImportProgress(node, request.author(), done, total));
        try {
            progress.accept(0, 0);
            return importAll(request, vhost, progress);
        } finally {
            activeImports.remove(request);
        }
    }

    private HandlerResponse importAll(
            ControlRequest request, @Nullable VhostName vhost, BiConsumer<Integer, Integer> progress) {
        JsonNode file = Json.parse(request.body());
        if (!file.isObject()) {
            throw ControlApiException.badRequest("failed_to_parse_json");
        }
        DefinitionsFile definitions = new DefinitionsFile(vhost).add("", file);
        resources.requireWritable();
        DefinitionsImport plan = localDefinitions
                .get()
                .planImport(
                        request.flag("restore") ? definitions : definitions.skipReservedQueues(),
                        request.permissionHolder());
        boolean isDryRun = request.flag("dry-run");
        boolean includeReport = isDryRun || request.flag("report");
        if (plan.hasRefusedEntries()) {
            ImportReport report = plan.report();
            ControlApiException refusal = ControlApiException.badRequest(String.join("\n", report.faults()));
            Map<String, Object> body = refusal.body();
            if (includeReport) {
                body.put("report", report);
            }
            return new HandlerResponse(refusal.status(), body, Map.of());
        }
        if (!isDryRun) {
            plan.apply(request.author(), done -> progress.accept(done, plan.changeCount()))
                    .log("user '" + request.author() + "'");
            // Wait for all nodes even if nothing was submitted: an earlier import may still be propagating.
            Await.result(resources.requireWritable().whenPropagated());
        }
        ImportReport report = plan.report();
        return (includeReport ? HandlerResponse.ok(report) : HandlerResponse.noContent())
                .withAuditNote("Objects: " + report.summary() + ".")
                .asNoOpIf(plan.changeCount() == 0);
    }
}
