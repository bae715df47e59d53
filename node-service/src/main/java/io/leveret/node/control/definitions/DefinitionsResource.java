package io.leveret.node.control.definitions;

import io.leveret.model.PasswordRedactor;
import io.leveret.model.VhostName;
import io.leveret.model.api.DefinitionOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.view.DefinitionsPlan;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ImportReport;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.PolicyReplacement;
import io.leveret.node.broker.vhost.QueueDirectory;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.RouteAuditor;
import io.leveret.node.control.resource.broker.ClusterFacts;
import io.leveret.node.control.resource.broker.PolicyResource;
import io.leveret.node.control.resource.broker.QueueListResource;
import io.leveret.node.control.timeline.Timeline;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.crypto.Mac;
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
    private final QueuePruner queuePruner;
    private final Supplier<@Nullable Timeline> timeline;

    /** Imports in progress on this node. Holds at most one entry per HTTP server thread. */
    private final Map<ControlRequest, ImportProgress> activeImports = new ConcurrentHashMap<>();

    public DefinitionsResource(
            ResourceContext resources,
            Supplier<String> version,
            Supplier<LocalDefinitions> localDefinitions,
            Supplier<QueueDirectory> queues,
            Supplier<@Nullable Timeline> timeline) {
        this.queuePruner = new QueuePruner(
                queue -> queues.get().find(queue), names -> QueueListResource.reports(resources.cluster(), names));
        this.timeline = timeline;
        this.resources = resources;
        this.version = version;
        this.localDefinitions = localDefinitions;
    }

    public void addTo(Routes routes) {
        routes.add(
                        DefinitionOperations.EXPORT,
                        request -> HandlerResponse.ok(DefinitionsExport.exportAll(
                                resources.cluster().image().definitions(), version.get(), request.flag("stable"))))
                .add(DefinitionOperations.EXPORT_VHOST, this::exportVhost)
                .add(DefinitionOperations.IMPORT, request -> importAll(request, null))
                .add(DefinitionOperations.IMPORT_VHOST, request -> importAll(request, requireVhost(request)))
                .add(DefinitionOperations.PLAN, request -> reconcile(request, null, false))
                .add(DefinitionOperations.PLAN_VHOST, request -> reconcile(request, requireVhost(request), false))
                .add(DefinitionOperations.APPLY, request -> reconcile(request, null, true))
                .add(DefinitionOperations.APPLY_VHOST, request -> reconcile(request, requireVhost(request), true))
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
        return HandlerResponse.ok(DefinitionsExport.exportVhost(image, request.vhost(), request.flag("stable")));
    }

    private VhostName requireVhost(ControlRequest request) {
        if (resources.cluster().image().definitions().vhost(request.vhost()) == null) {
            throw ControlApiException.vhostNotFound();
        }
        return request.vhost();
    }

    /** @param vhost the vhost to import all objects into; null to use each object's vhost field */
    private HandlerResponse importAll(ControlRequest request, @Nullable VhostName vhost) {
        return withProgress(request, progress -> importAll(request, vhost, progress));
    }

    private HandlerResponse withProgress(
            ControlRequest request, Function<BiConsumer<Integer, Integer>, HandlerResponse> handler) {
        String node = resources.store().localNode().value();
        BiConsumer<Integer, Integer> progress =
                (done, total) -> activeImports.put(request, new ImportProgress(node, request.author(), done, total));
        try {
            progress.accept(0, 0);
            return handler.apply(progress);
        } finally {
            activeImports.remove(request);
        }
    }

    private HandlerResponse importAll(
            ControlRequest request, @Nullable VhostName vhost, BiConsumer<Integer, Integer> progress) {
        boolean isDryRun = request.flag("dry-run");
        boolean includeReport = isDryRun || request.flag("report");
        DefinitionsFile definitions = new DefinitionsFile(vhost).add("", parse(request));
        if (includeReport) {
            definitions.forReport();
        }
        resources.requireWritable();
        DefinitionsImport plan = localDefinitions
                .get()
                .planImport(
                        request.flag("restore") ? definitions : definitions.skipReservedQueues(),
                        request.permissionHolder());
        if (plan.hasRefusedEntries()) {
            ImportReport report = plan.report();
            ControlApiException refusal = ControlApiException.badRequest(String.join("\n", report.faults()));
            Map<String, Object> body = refusal.body();
            if (includeReport) {
                body.put("report", report);
            }
            return new HandlerResponse(refusal.status(), body, Map.of());
        }
        plan.noteEarlyQueues(plan.changes().toList());
        List<SettingsChange> effects =
                includeReport ? new ClusterFacts(resources, plan.cluster()).effectsOf(plan.result()) : List.of();
        if (!isDryRun) {
            try {
                plan.apply(request.author(), done -> progress.accept(done, plan.changeCount()))
                        .log("user '" + request.author() + "'");
            } finally {
                recordPolicies(request, plan.cluster().definitions(), plan.result());
            }
            // Wait for all nodes even if nothing was submitted: an earlier import may still be propagating.
            Await.result(resources.requireWritable().whenPropagated());
        }
        ImportReport report = plan.report();
        return (includeReport ? HandlerResponse.ok(report.withEffects(effects)) : HandlerResponse.noContent())
                .withAuditNote("Objects: " + report.summary() + ".")
                .asNoOpIf(plan.changeCount() == 0);
    }

    private static JsonNode parse(ControlRequest request) {
        JsonNode file = Json.parse(request.body());
        if (!file.isObject()) {
            throw ControlApiException.badRequest("failed_to_parse_json");
        }
        return file;
    }

    /** Plans a file. To apply it, the caller must name the id that the plan still has, so nodes keep no plans. */
    private HandlerResponse reconcile(ControlRequest request, @Nullable VhostName vhost, boolean shouldApply) {
        JsonNode json = parse(request);
        PlanValidator.checkSections(json);
        DefinitionsFile file =
                new DefinitionsFile(vhost).add("", json).skipReservedQueues().forPlan();
        MetadataStore store = resources.requireWritable();
        if (shouldApply) {
            List.of(Feature.POLICY_BATCHES, Feature.ATOMIC_DELETION).forEach(resources::requireFeature);
        }
        DefinitionsImport additions = localDefinitions.get().planImport(file, request.permissionHolder());
        PlanValidator.checkEntries(file, additions.result());
        if (additions.hasRefusedEntries()) {
            throw ControlApiException.badRequest(PasswordRedactor.HIDDEN.redact(
                    String.join("\n", additions.report().faults())));
        }
        PrunePlanner pruning = new PrunePlanner(
                file, additions, request.query().getOrDefault("prune", ""), request.permissionHolder());
        DefinitionsReconciler reconciler = new DefinitionsReconciler(store, additions, pruning, queuePruner);
        Mac digest = resources.tickets().newKeyedDigest();
        digest.update(Json.toBytes(file.entries().map(ImportEntry::json).toList()));
        DefinitionsPlan plan = reconciler.plan(digest, new ClusterFacts(resources, additions.cluster())::effectsOf);
        if (!shouldApply) {
            return HandlerResponse.ok(plan);
        }
        DefinitionsPlan applied = plan.asApplied();
        checkPlanId(request.query().getOrDefault("plan", ""), plan);
        if (plan.changes().isEmpty()) {
            return HandlerResponse.ok(applied).asNoOpIf(true);
        }
        return withProgress(request, progress -> {
            try {
                reconciler.apply(
                        request.author(),
                        done -> progress.accept(
                                done,
                                additions.changeCount() + pruning.removals().size()));
            } finally {
                recordPolicies(request, additions.cluster().definitions(), pruning.result());
            }
            return HandlerResponse.ok(applied).withAuditNote("Objects: " + applied.summary() + ".");
        });
    }

    private static void checkPlanId(String id, DefinitionsPlan plan) {
        if (id.isEmpty() && !plan.changes().isEmpty()) {
            throw ControlApiException.badRequest(
                    "nothing was changed. Send the file to /api/definitions-plan first, and pass its id as ?plan=");
        }
        if (!id.isEmpty() && !id.equals(plan.id())) {
            throw new ControlApiException(
                    409,
                    "conflict",
                    "nothing was changed, because the file or the affected objects have changed since the plan. Plan again");
        }
    }

    /** Records the planned policy changes that have taken effect, except in new vhosts, where there is nothing to undo. */
    private void recordPolicies(ControlRequest request, DefinitionsImage before, DefinitionsImage planned) {
        Timeline target = timeline.get();
        if (target != null) {
            DefinitionsImage current = resources.store().image();
            target.recordAll(before.vhosts().keySet().stream()
                    .flatMap(vhost -> PolicyReplacement.between(before, planned, vhost).stream())
                    .filter(replacement -> replacement.isAppliedIn(current))
                    .map(replacement -> toEntry(target, request, replacement))
                    .toList());
        }
    }

    private static TimelineEntry toEntry(Timeline timeline, ControlRequest request, PolicyReplacement replacement) {
        PolicyOperations operations = replacement.isOperator() ? PolicyOperations.OPERATOR : PolicyOperations.POLICIES;
        PolicyDefinition policy = replacement.policy();
        PolicyDefinition old = replacement.before();
        boolean isDeletion = replacement.after() == null;
        return RouteAuditor.entryForImport(
                timeline,
                request,
                (isDeletion ? operations.delete : operations.save)
                        .at(policy.vhost().value(), policy.name()),
                old == null ? null : PolicyResource.view(old),
                isDeletion ? null : PolicyResource.view(policy));
    }
}
