package io.leveret.node.control;

import io.leveret.model.VhostName;
import io.leveret.model.view.ImportReport;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Exports and imports definitions: see {@code docs/definitions.md}. */
final class DefinitionsResource {
    private final Resources resources;

    DefinitionsResource(Resources resources) {
        this.resources = resources;
    }

    void addTo(Routes routes) {
        routes.add(
                        "GET",
                        "definitions",
                        request -> Answer.of(DefinitionsExport.all(
                                resources.cluster().image().definitions(),
                                resources.scope().version())))
                .add("GET", "definitions/{}", this::exportVhost)
                .add("POST", "definitions", request -> importAll(request, null))
                .add("POST", "definitions/{}", this::importVhost);
    }

    private Answer exportVhost(ControlRequest request) {
        var image = resources.cluster().image().definitions();
        if (image.vhost(request.vhost(0)) == null) {
            throw ControlRefusal.badRequest("vhost_not_found");
        }
        return Answer.of(DefinitionsExport.of(image, request.vhost(0)));
    }

    private Answer importVhost(ControlRequest request) {
        if (resources.cluster().image().definitions().vhost(request.vhost(0)) == null) {
            throw ControlRefusal.noVhost();
        }
        return importAll(request, request.vhost(0));
    }

    /** @param only the vhost of all objects in the file; null when each object names its own */
    private Answer importAll(ControlRequest request, @Nullable VhostName only) {
        JsonNode file = Json.parse(request.body());
        if (!file.isObject()) {
            throw ControlRefusal.badRequest("failed_to_parse_json");
        }
        DefinitionsImport planned =
                DefinitionsImport.plan(resources.writable(), new DefinitionsFile(only).add("", file), request.user());
        boolean isDryRun = request.flag("dry-run");
        boolean isReported = isDryRun || request.flag("report");
        if (planned.isRefused()) {
            ImportReport report = planned.report();
            ControlRefusal refusal = ControlRefusal.badRequest(String.join("\n", report.faults()));
            Map<String, Object> body = refusal.body();
            if (isReported) {
                body.put("report", report);
            }
            return new Answer(refusal.status(), body, Map.of());
        }
        if (!isDryRun) {
            planned.apply(request.author()).log("user '" + request.author() + "'");
        }
        return isReported ? Answer.of(planned.report()) : Answer.done();
    }
}
