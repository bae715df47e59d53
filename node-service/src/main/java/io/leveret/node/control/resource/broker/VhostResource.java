package io.leveret.node.control.resource.broker;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.DeletionPreview;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView.QueueTotals;
import io.leveret.model.view.VhostLimitsView;
import io.leveret.model.view.VhostView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.Limits;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.Totals;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueReport;
import io.leveret.node.runtime.Randomness;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Routes for vhosts and their limits. */
public final class VhostResource {
    private static final String QUEUE_TYPE = "default_queue_type";
    private static final String LIMITS_COMPONENT = "vhost-limits";
    private static final String LIMITS_NAME = "limits";
    private static final String MATCH_ALL = ".*";

    private final ResourceContext resources;
    private final Supplier<VhostInitializer> initializer;
    private final Supplier<Randomness> randomness;

    public VhostResource(
            ResourceContext resources, Supplier<VhostInitializer> initializer, Supplier<Randomness> randomness) {
        this.resources = resources;
        this.initializer = initializer;
        this.randomness = randomness;
    }

    public void addTo(Routes routes) {
        routes.add(VhostOperations.LIST, this::listAll)
                .add(VhostOperations.GET, this::get)
                .add(VhostOperations.SAVE, this::put)
                .add(VhostOperations.DELETE, this::delete)
                .add(DeletionOperations.VHOST, this::previewDeletion)
                .add(VhostOperations.PROTECT, request -> setProtection(request, true))
                .add(VhostOperations.UNPROTECT, request -> setProtection(request, false))
                .add(VhostOperations.ALL_LIMITS, this::allLimits)
                .add(VhostOperations.LIMITS, this::limitsOfVhost)
                .add(VhostOperations.SET_LIMIT, this::putLimit)
                .add(VhostOperations.CLEAR_LIMIT, this::deleteLimit)
                .add(DeletionOperations.VHOST_LIMIT, this::previewLimitDeletion);
    }

    private List<NodeReport> reports(ControlRequest request, ClusterView cluster, Selection selection) {
        return request.flag("disable_stats")
                ? List.of()
                : cluster.reports(
                        ClusterView.recentIfAllowed(
                                request, Part.QUEUES, Part.BY_VHOST, Part.CONNECTIONS, Part.CHANNELS),
                        selection);
    }

    private HandlerResponse listAll(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        List<NodeReport> reports = reports(
                request,
                cluster,
                Selection.ALL.withSamples(request, image.placements().size()));
        return HandlerResponse.ok(image.definitions().vhosts().values().stream()
                .map(vhost -> view(vhost, image, reports))
                .toList());
    }

    private HandlerResponse get(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        VhostDefinition vhost = image.definitions().vhost(request.vhost());
        if (vhost == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(view(
                vhost, image, reports(request, cluster, new Selection(vhost.name(), null).withSamples(request))));
    }

    private static VhostView view(VhostDefinition vhost, ClusterImage image, List<NodeReport> reports) {
        if (!reports.isEmpty()) {
            ClusterView.reportUncountedNodes(image, vhost.name());
        }
        List<QueueReport> queues = new ArrayList<>();
        reports.forEach(node -> {
            if (node.queues() != null) {
                node.queues().stream()
                        .filter(report -> report.vhost().equals(vhost.name().value()))
                        .forEach(queues::add);
            }
        });
        Map<String, String> state = new LinkedHashMap<>();
        image.nodes().values().forEach(node -> {
            if (node.isLive()) {
                state.put(node.name().value(), "running");
            }
        });
        QueueTotals totals = queues.isEmpty() ? null : Totals.queueTotals(queues);
        MessageStats stats = stats(vhost, reports, queues);
        List<ConnectionView> connections = OverviewResource.flatten(reports, NodeReport::connections).stream()
                .filter(connection -> connection.vhost().equals(vhost.name().value()))
                .toList();
        boolean isUnused = totals == null && connections.isEmpty();
        VhostSettings settings = image.definitions().vhostSettings(vhost.name());
        return new VhostView(
                vhost.name().value(),
                vhost.description(),
                vhost.tags(),
                Objects.requireNonNullElse(settings.defaultQueueType(), "undefined"),
                metadata(vhost, settings),
                settings.isTraced(),
                state,
                totals == null ? null : totals.messages(),
                totals == null ? null : totals.messagesRate(),
                totals == null ? null : totals.ready(),
                totals == null ? null : totals.readyRate(),
                totals == null ? null : totals.unacked(),
                totals == null ? null : totals.unackedRate(),
                isUnused ? null : Totals.sum(connections, ConnectionView::bytesReceived),
                isUnused ? null : Totals.sumRates(connections, ConnectionView::bytesReceivedRate),
                isUnused ? null : Totals.sum(connections, ConnectionView::bytesSent),
                isUnused ? null : Totals.sumRates(connections, ConnectionView::bytesSentRate),
                stats.counts().isEmpty() ? null : stats);
    }

    /** Returns the {@code metadata} field of a vhost in listings and exports. */
    public static VhostView.Metadata metadata(VhostDefinition vhost, VhostSettings settings) {
        return new VhostView.Metadata(
                vhost.description(), vhost.tags(), settings.defaultQueueType(), settings.isProtected() ? true : null);
    }

    private static MessageStats stats(VhostDefinition vhost, List<NodeReport> reports, List<QueueReport> queues) {
        List<MessageStats> channelStats = new ArrayList<>();
        OverviewResource.flatten(reports, NodeReport::channels).forEach(channel -> {
            if (channel.vhost().equals(vhost.name().value()) && channel.messageStats() != null) {
                channelStats.add(channel.messageStats());
            }
        });
        return Totals.combinedStats(queues, channelStats);
    }

    private HandlerResponse put(ControlRequest request) {
        VhostName name = parseVhostName(request.pathParam("vhost"));
        JsonNode body = request.json();
        parseQueueType(body.path(QUEUE_TYPE).asString(""));
        VhostDefinition current = resources.cluster().image().definitions().vhost(name);
        String description = body.has("description")
                ? body.path("description").asString("")
                : current == null ? "" : current.description();
        List<String> tags =
                body.has("tags") ? parseTags(body.path("tags")) : current == null ? List.of() : current.tags();
        HandlerResponse response = resources.submitAndRespond(
                request, new DefinitionChange.PutVhost(new VhostDefinition(name, description, tags)));
        if (response.status() == 201) {
            addDefaults(request, name);
        }
        storeSettings(request, name, body, response.status() == 201);
        UserName creator = request.permissionHolder();
        if (response.status() == 201 && creator != null) {
            // The user who creates a vhost gets all permissions in it.
            resources.submit(
                    request,
                    new DefinitionChange.PutPermission(
                            new PermissionDefinition(creator, name, MATCH_ALL, MATCH_ALL, MATCH_ALL)));
        }
        return response;
    }

    private void addDefaults(ControlRequest request, VhostName name) {
        DefinitionsImage image = resources.cluster().image().definitions();
        initializer
                .get()
                .initialChanges(name, user -> image.user(user) != null, randomness.get())
                .forEach(change -> resources.submit(request, change));
    }

    private void storeSettings(ControlRequest request, VhostName name, JsonNode body, boolean isNew) {
        String type = body.path(QUEUE_TYPE).asString("");
        boolean hasType = isNew ? specifiesQueueType(type) : body.has(QUEUE_TYPE);
        VhostSettings current = resources.cluster().image().definitions().vhostSettings(name);
        VhostSettings desired = current.withTracingAndQueueType(
                body.has("tracing") ? body.path("tracing").asBoolean(false) : current.isTraced(),
                hasType ? parseQueueType(type) : current.defaultQueueType());
        if (!desired.equals(current)) {
            resources.submit(request, new DefinitionChange.SetVhostSettings(name, desired));
        }
    }

    /** Whether a default_queue_type value names a type. Exports and tools write "undefined" when none is set. */
    public static boolean specifiesQueueType(String type) {
        return !type.isEmpty() && !type.equals("undefined");
    }

    /** Parses a default queue type from a request or a definitions file; null if none is specified. */
    public static @Nullable String parseQueueType(String type) {
        if (QueueType.keywords().contains(type)) {
            return type;
        } else if (type.isEmpty() || type.equals("undefined")) {
            return null;
        }
        throw ControlApiException.badRequest("the default queue type must be classic or quorum, and is " + type);
    }

    private static VhostName parseVhostName(String name) {
        try {
            return new VhostName(name);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Parses tags from a JSON array or a comma-separated string. */
    public static List<String> parseTags(JsonNode tags) {
        if (tags.isArray()) {
            return tags.values().stream().map(tag -> tag.asString("")).toList();
        }
        return Arrays.stream(tags.asString("").split(","))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .toList();
    }

    private HandlerResponse delete(ControlRequest request) {
        String note = countMessages(request.vhost()).text();
        return handleDeletion(request, deletion -> resources.submitAndRespond(request, deletion))
                .withAuditNote(note);
    }

    /** Counts the messages of a vhost, including delayed ones. The count is exact if every queue has reported. */
    private DroppedMessages countMessages(VhostName vhost) {
        int queueCount = resources.store().cluster().placements(vhost).size();
        if (queueCount == 0) {
            return DroppedMessages.NONE;
        }
        List<QueueReport> counted = OverviewResource.flatten(
                        resources.cluster().reports(Set.of(Part.QUEUES), new Selection(vhost, null)),
                        NodeReport::queues)
                .stream()
                .filter(queue -> queue.figures() != null && queue.figures().messages() != null)
                .toList();
        return new DroppedMessages(Totals.queueTotals(counted).messages(), counted.size() >= queueCount);
    }

    private HandlerResponse previewDeletion(ControlRequest request) {
        return handleDeletion(request, deletion -> ClusterFacts.previewDeletion(resources, deletion));
    }

    private static HandlerResponse handleDeletion(
            ControlRequest request, Function<DefinitionChange, HandlerResponse> handler) {
        try {
            return handler.apply(new DefinitionChange.DeleteVhost(request.vhost()));
        } catch (ControlApiException e) {
            // Only a protected vhost is refused with 400, and RabbitMQ 4 responds to that with 412.
            throw e.status() == 400 ? new ControlApiException(412, "precondition_failed", e.reason()) : e;
        }
    }

    private HandlerResponse setProtection(ControlRequest request, boolean isEnabled) {
        resources.requireWritable();
        VhostName vhost = request.vhost();
        VhostSettings current = resources.requireVhost(vhost).definitions().vhostSettings(vhost);
        if (current.isProtected() != isEnabled) {
            resources.requireFeature(Feature.VHOST_PROTECTION);
            resources.submit(request, new DefinitionChange.SetVhostSettings(vhost, current.withProtection(isEnabled)));
        }
        return HandlerResponse.noContent();
    }

    static Map<String, Integer> limits(DefinitionsImage image, VhostName vhost) {
        ParameterDefinition parameter = image.parameter(vhost, LIMITS_COMPONENT, LIMITS_NAME);
        return parameter != null && parameter.value() instanceof Map<?, ?> map ? Limits.toView(map) : Map.of();
    }

    private static void addLimitsView(List<VhostLimitsView> list, DefinitionsImage image, VhostName vhost) {
        Map<String, Integer> limits = limits(image, vhost);
        if (!limits.isEmpty()) {
            list.add(new VhostLimitsView(vhost.value(), limits));
        }
    }

    private HandlerResponse allLimits(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<VhostLimitsView> list = new ArrayList<>();
        image.vhosts().keySet().forEach(vhost -> addLimitsView(list, image, vhost));
        return HandlerResponse.ok(list);
    }

    private HandlerResponse limitsOfVhost(ControlRequest request) {
        DefinitionsImage image = resources.requireVhost(request.vhost()).definitions();
        List<VhostLimitsView> list = new ArrayList<>();
        addLimitsView(list, image, request.vhost());
        return HandlerResponse.ok(list);
    }

    private HandlerResponse putLimit(ControlRequest request) {
        JsonNode value = request.requiredField("value");
        String limit = request.pathParam("limit");
        if (!Limits.VHOST_LIMIT_NAMES.contains(limit)) {
            throw ControlApiException.badRequest(
                    "Validation failed\n\nUnrecognised terms [{<<\"" + limit + "\">>," + value + "}] in limits\n");
        }
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            String displayValue = value.isString() ? "<<" + value + ">>" : value.toString();
            throw ControlApiException.badRequest(
                    "Validation failed\n\n" + limit + " should be a number, actually was " + displayValue + "\n");
        }
        Map<String, Object> limits = mutableLimits(request.vhost());
        limits.put(limit, value.longValue());
        return storeLimits(request, limits);
    }

    private HandlerResponse previewLimitDeletion(ControlRequest request) {
        Map<String, Object> limits = mutableLimits(request.vhost());
        return limits.remove(request.pathParam("limit")) == null
                ? HandlerResponse.ok(new DeletionPreview(List.of()))
                : ClusterFacts.previewDeletion(resources, limitsChange(request.vhost(), limits));
    }

    private HandlerResponse deleteLimit(ControlRequest request) {
        Map<String, Object> limits = mutableLimits(request.vhost());
        return limits.remove(request.pathParam("limit")) == null
                ? HandlerResponse.noContent()
                : storeLimits(request, limits);
    }

    private Map<String, Object> mutableLimits(VhostName vhost) {
        DefinitionsImage image = resources.cluster().image().definitions();
        if (image.vhost(vhost) == null) {
            throw ControlApiException.vhostNotFound();
        }
        Map<String, Object> limits = new TreeMap<>();
        limits(image, vhost).forEach((key, value) -> limits.put(key, value.longValue()));
        return limits;
    }

    private HandlerResponse storeLimits(ControlRequest request, Map<String, Object> limits) {
        resources.submit(request, limitsChange(request.vhost(), limits));
        return HandlerResponse.noContent();
    }

    private static DefinitionChange limitsChange(VhostName vhost, Map<String, Object> limits) {
        return limits.isEmpty()
                ? new DefinitionChange.DeleteParameter(vhost, LIMITS_COMPONENT, LIMITS_NAME)
                : new DefinitionChange.PutParameter(
                        new ParameterDefinition(vhost, LIMITS_COMPONENT, LIMITS_NAME, Map.copyOf(limits), null));
    }
}
