package io.leveret.node.control.resource.broker;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView.QueueTotals;
import io.leveret.model.view.VhostLimitsView;
import io.leveret.model.view.VhostView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.Limits;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.Totals;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Vhosts and their limits. */
public final class VhostResource {
    private static final String QUEUE_TYPE = "default_queue_type";
    private static final String LIMITS_COMPONENT = "vhost-limits";
    private static final String LIMITS_NAME = "limits";
    private static final String EVERYTHING = ".*";

    private final ResourceContext resources;

    public VhostResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "vhosts", this::all)
                .add("GET", "vhosts/{vhost}", this::one)
                .add("PUT", "vhosts/{vhost}", this::put)
                .add("DELETE", "vhosts/{vhost}", this::delete)
                .add("GET", "vhost-limits", this::allLimits)
                .add("GET", "vhost-limits/{vhost}", this::limitsOfVhost)
                .add("PUT", "vhost-limits/{vhost}/{limit}", this::putLimit)
                .add("DELETE", "vhost-limits/{vhost}/{limit}", this::deleteLimit);
    }

    private List<NodeReport> reports(ControlRequest request, ClusterView cluster, Selection selection) {
        return request.flag("disable_stats")
                ? List.of()
                : cluster.reports(
                        ClusterView.recentIfAllowed(
                                request, Part.QUEUES, Part.BY_VHOST, Part.CONNECTIONS, Part.CHANNELS),
                        selection);
    }

    private HandlerResponse all(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        List<NodeReport> reports = reports(
                request,
                cluster,
                Selection.ALL.withSamples(request, image.placements().size()));
        return HandlerResponse.of(image.definitions().vhosts().values().stream()
                .map(vhost -> view(vhost, image, reports))
                .toList());
    }

    private HandlerResponse one(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        VhostDefinition vhost = image.definitions().vhost(request.vhost());
        if (vhost == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(view(
                vhost, image, reports(request, cluster, new Selection(vhost.name(), null).withSamples(request))));
    }

    private static VhostView view(VhostDefinition vhost, ClusterImage image, List<NodeReport> nodes) {
        List<QueueReport> queues = new ArrayList<>();
        nodes.forEach(node -> {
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
        QueueTotals totals = queues.isEmpty() ? null : Totals.totals(queues);
        MessageStats stats = stats(vhost, nodes, queues);
        List<ConnectionView> connections = OverviewResource.all(nodes, NodeReport::connections).stream()
                .filter(connection -> connection.vhost().equals(vhost.name().value()))
                .toList();
        boolean isUnused = totals == null && connections.isEmpty();
        VhostSettings settings = image.definitions().vhostSettings(vhost.name());
        return new VhostView(
                vhost.name().value(),
                vhost.description(),
                vhost.tags(),
                Objects.requireNonNullElse(settings.defaultQueueType(), "undefined"),
                new VhostView.Metadata(vhost.description(), vhost.tags(), settings.defaultQueueType()),
                settings.isTraced(),
                state,
                totals == null ? null : totals.messages(),
                totals == null ? null : totals.messagesRate(),
                totals == null ? null : totals.ready(),
                totals == null ? null : totals.readyRate(),
                totals == null ? null : totals.unacked(),
                totals == null ? null : totals.unackedRate(),
                isUnused ? null : Totals.sum(connections, ConnectionView::bytesReceived),
                isUnused ? null : Totals.rate(connections, ConnectionView::bytesReceivedRate),
                isUnused ? null : Totals.sum(connections, ConnectionView::bytesSent),
                isUnused ? null : Totals.rate(connections, ConnectionView::bytesSentRate),
                stats.counts().isEmpty() ? null : stats);
    }

    private static MessageStats stats(VhostDefinition vhost, List<NodeReport> nodes, List<QueueReport> queues) {
        List<MessageStats> ofChannels = new ArrayList<>();
        OverviewResource.all(nodes, NodeReport::channels).forEach(channel -> {
            if (channel.vhost().equals(vhost.name().value()) && channel.messageStats() != null) {
                ofChannels.add(channel.messageStats());
            }
        });
        return Totals.both(queues, ofChannels);
    }

    private HandlerResponse put(ControlRequest request) {
        VhostName name = vhostToMake(request.part("vhost"));
        JsonNode body = request.json();
        queueType(body.path(QUEUE_TYPE).asString(""));
        VhostDefinition current = resources.cluster().image().definitions().vhost(name);
        String description = body.has("description")
                ? body.path("description").asString("")
                : current == null ? "" : current.description();
        List<String> tags = body.has("tags") ? tags(body.path("tags")) : current == null ? List.of() : current.tags();
        HandlerResponse answer =
                resources.put(request, new DefinitionChange.PutVhost(new VhostDefinition(name, description, tags)));
        if (answer.status() == 201) {
            addDefaults(request, name);
        }
        storeSettings(request, name, body, answer.status() == 201);
        UserName creator = request.permissionHolder();
        if (answer.status() == 201 && creator != null) {
            // The user who creates a vhost gets all permissions in it.
            resources.change(
                    request,
                    new DefinitionChange.PutPermission(
                            new PermissionDefinition(creator, name, EVERYTHING, EVERYTHING, EVERYTHING)));
        }
        return answer;
    }

    private void addDefaults(ControlRequest request, VhostName name) {
        DefinitionsImage image = resources.cluster().image().definitions();
        resources
                .scope()
                .newVhosts()
                .changes(
                        name,
                        user -> image.user(user) != null,
                        resources.scope().randomness())
                .forEach(change -> resources.change(request, change));
    }

    private void storeSettings(ControlRequest request, VhostName name, JsonNode body, boolean isNew) {
        String type = body.path(QUEUE_TYPE).asString("");
        boolean hasType = isNew ? namesQueueType(type) : body.has(QUEUE_TYPE);
        VhostSettings current = resources.cluster().image().definitions().vhostSettings(name);
        VhostSettings wanted = current.with(
                body.has("tracing") ? body.path("tracing").asBoolean(false) : current.isTraced(),
                hasType ? queueType(type) : current.defaultQueueType());
        if (!wanted.equals(current)) {
            resources.change(request, new DefinitionChange.SetVhostSettings(name, wanted));
        }
    }

    /** Whether this overrides the node's default for a new vhost. Exports and tools write "undefined" for none. */
    public static boolean namesQueueType(String type) {
        return !type.isEmpty() && !type.equals("undefined");
    }

    /** The default type from a request or a definitions file; null if it names none. */
    public static @Nullable String queueType(String type) {
        return switch (type) {
            case "classic", "quorum" -> type;
            case "", "undefined" -> null;
            default ->
                throw ControlApiException.badRequest(
                        "the default queue type must be classic or quorum, and is " + type);
        };
    }

    private static VhostName vhostToMake(String name) {
        try {
            return new VhostName(name);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** The tags, from a list or from a text with commas. */
    public static List<String> tags(JsonNode tags) {
        if (tags.isArray()) {
            return tags.values().stream().map(tag -> tag.asString("")).toList();
        }
        return Arrays.stream(tags.asString("").split(","))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .toList();
    }

    private HandlerResponse delete(ControlRequest request) {
        return resources.put(request, new DefinitionChange.DeleteVhost(request.vhost()));
    }

    /** The limits of a vhost, by name. */
    static Map<String, Integer> limits(DefinitionsImage image, VhostName vhost) {
        ParameterDefinition parameter = image.parameter(vhost, LIMITS_COMPONENT, LIMITS_NAME);
        return parameter != null && parameter.value() instanceof Map<?, ?> map ? Limits.shown(map) : Map.of();
    }

    private static void add(List<VhostLimitsView> list, DefinitionsImage image, VhostName vhost) {
        Map<String, Integer> limits = limits(image, vhost);
        if (!limits.isEmpty()) {
            list.add(new VhostLimitsView(vhost.value(), limits));
        }
    }

    private HandlerResponse allLimits(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<VhostLimitsView> list = new ArrayList<>();
        image.vhosts().keySet().forEach(vhost -> add(list, image, vhost));
        return HandlerResponse.of(list);
    }

    private HandlerResponse limitsOfVhost(ControlRequest request) {
        DefinitionsImage image = resources.imageWith(request.vhost()).definitions();
        List<VhostLimitsView> list = new ArrayList<>();
        add(list, image, request.vhost());
        return HandlerResponse.of(list);
    }

    private HandlerResponse putLimit(ControlRequest request) {
        JsonNode value = request.required("value");
        String limit = request.part("limit");
        if (!Limits.OF_VHOSTS.contains(limit)) {
            throw ControlApiException.badRequest(
                    "Validation failed\n\nUnrecognised terms [{<<\"" + limit + "\">>," + value + "}] in limits\n");
        }
        if (!value.isIntegralNumber() || !value.canConvertToLong()) {
            String shown = value.isString() ? "<<" + value + ">>" : value.toString();
            throw ControlApiException.badRequest(
                    "Validation failed\n\n" + limit + " should be a number, actually was " + shown + "\n");
        }
        Map<String, Object> limits = limitsToChange(request.vhost());
        limits.put(limit, value.longValue());
        return store(request, limits);
    }

    private HandlerResponse deleteLimit(ControlRequest request) {
        Map<String, Object> limits = limitsToChange(request.vhost());
        return limits.remove(request.part("limit")) == null ? HandlerResponse.done() : store(request, limits);
    }

    private Map<String, Object> limitsToChange(VhostName vhost) {
        DefinitionsImage image = resources.cluster().image().definitions();
        if (image.vhost(vhost) == null) {
            throw ControlApiException.noVhost();
        }
        Map<String, Object> limits = new TreeMap<>();
        limits(image, vhost).forEach((key, value) -> limits.put(key, value.longValue()));
        return limits;
    }

    private HandlerResponse store(ControlRequest request, Map<String, Object> limits) {
        VhostName vhost = request.vhost();
        resources.change(
                request,
                limits.isEmpty()
                        ? new DefinitionChange.DeleteParameter(vhost, LIMITS_COMPONENT, LIMITS_NAME)
                        : new DefinitionChange.PutParameter(new ParameterDefinition(
                                vhost, LIMITS_COMPONENT, LIMITS_NAME, Map.copyOf(limits), null)));
        return HandlerResponse.done();
    }
}
