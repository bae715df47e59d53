package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.control.QueueAction;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.QueueView;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ConsumerViews;
import io.leveret.node.control.view.QueueDetails;
import io.leveret.node.control.view.QueueViews;
import io.leveret.node.control.view.SyncProgress;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Queues: listing, declaring, deleting, purging and synchronising. */
public final class QueueResource {
    private static final String NOBODY = "";

    private final ResourceContext resources;

    public QueueResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "queues", this::all)
                .add("GET", "queues/{vhost}", this::ofVhost)
                .add("GET", "queues/{vhost}/{queue}", this::one)
                .add("PUT", "queues/{vhost}/{queue}", this::declare)
                .add("DELETE", "queues/{vhost}/{queue}", this::delete)
                .add("DELETE", "queues/{vhost}/{queue}/contents", this::purge)
                .add("POST", "queues/{vhost}/{queue}/actions", this::act)
                .add("GET", "queues/{vhost}/{queue}/trace", this::trace)
                .add("GET", "node/mirrors", this::mirrorsBehind)
                .add("GET", "node/mirrors/{vhost}/{queue}", this::localMirrors);
    }

    public static QueueName name(ControlRequest request) {
        try {
            return new QueueName(request.vhost(), request.part("queue"));
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest("queue should be less than 255 bytes, actually was "
                    + request.part("queue").length() + "\n");
        }
    }

    private HandlerResponse all(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        List<QueueDefinition> queues = new ArrayList<>();
        image.definitions().vhosts().keySet().forEach(vhost -> queues.addAll(listed(request, image, vhost)));
        return list(request, cluster, image, queues, Selection.ALL);
    }

    private HandlerResponse ofVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        ClusterImage image = resources.imageWith(vhost);
        return list(request, resources.cluster(), image, listed(request, image, vhost), new Selection(vhost, null));
    }

    /** Scripts purge and delete what a list shows, so internal queues have a list of their own. */
    private static Collection<QueueDefinition> listed(ControlRequest request, ClusterImage image, VhostName vhost) {
        DefinitionsImage definitions = image.definitions();
        return (request.flag("internal") ? definitions.internalQueues(vhost) : definitions.queues(vhost)).values();
    }

    private static HandlerResponse list(
            ControlRequest request,
            ClusterView cluster,
            ClusterImage image,
            Collection<QueueDefinition> queues,
            Selection selection) {
        List<NodeReport> reports = request.flag("disable_stats")
                ? List.of()
                : cluster.reports(Set.of(Part.QUEUES), selection.withSamples(request, queues.size()));
        QueueViews views = new QueueViews(cluster, image, reports);
        Map<QueueName, Map<NodeName, MirrorProgress>> progress =
                request.flag("disable_stats") ? Map.of() : SyncProgress.of(cluster, image, selection);
        List<QueueView> list = new ArrayList<>();
        queues.forEach(queue -> list.add(views.view(queue, progress.getOrDefault(queue.name(), Map.of()))));
        return HandlerResponse.of(list);
    }

    private HandlerResponse one(ControlRequest request) {
        QueueName name = name(request);
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        QueueDefinition queue = image.definitions().queue(name);
        if (queue == null) {
            throw ControlApiException.notFound();
        }
        boolean isPlain = request.flag("disable_stats");
        List<NodeReport> reports = isPlain
                ? List.of()
                : cluster.reports(Set.of(Part.QUEUES, Part.CHANNELS), new Selection(null, name).withSamples(request));
        QueueViews views = new QueueViews(cluster, image, reports);
        List<ConsumerView> consumers = new ArrayList<>();
        ConsumerViews.of(reports, views).stream()
                .filter(consumer -> consumer.queue().name().equals(name.value())
                        && consumer.queue().vhost().equals(name.vhost().value()))
                .forEach(consumers::add);
        Map<NodeName, MirrorProgress> progress = isPlain ? Map.of() : progress(cluster, image, name);
        QueueView view = views.view(queue, progress, isPlain ? null : consumers);
        return HandlerResponse.of(isPlain ? view : QueueDetails.of(view, reports));
    }

    private Map<NodeName, MirrorProgress> progress(ClusterView cluster, ClusterImage image, QueueName name) {
        QueuePlacement placement = image.placement(name);
        NodeName leader = placement == null ? null : placement.leader();
        if (placement == null || leader == null || placement.replicas().size() < 2 || !image.isLive(leader)) {
            return Map.of();
        }
        if (leader.equals(cluster.scope().store().localNode())) {
            return Await.result(cluster.scope().replicas().mirrors(name));
        }
        Map<NodeName, MirrorProgress> found = new HashMap<>();
        JsonNode told = cluster.glance(
                leader, PercentEncoding.path("node", "mirrors", name.vhost().value(), name.value()));
        if (told != null) {
            told.properties()
                    .forEach(entry -> found.put(
                            new NodeName(entry.getKey()), Json.convert(entry.getValue(), MirrorProgress.class)));
        }
        return found;
    }

    private HandlerResponse mirrorsBehind(ControlRequest request) {
        String vhost = request.query().get("vhost");
        ClusterView cluster = resources.cluster();
        Selection selection = vhost == null ? Selection.ALL : new Selection(new VhostName(vhost), null);
        return HandlerResponse.of(
                SyncProgress.local(cluster, cluster.scope().store().cluster(), selection));
    }

    private HandlerResponse localMirrors(ControlRequest request) {
        Map<String, MirrorProgress> byName = new HashMap<>();
        Await.result(resources.scope().replicas().mirrors(name(request)))
                .forEach((node, progress) -> byName.put(node.value(), progress));
        return HandlerResponse.of(byName);
    }

    private HandlerResponse declare(ControlRequest request) {
        QueueName name = name(request);
        JsonNode body = request.json();
        Map<String, Object> arguments = Json.object(body.path("arguments"));
        AccessRefusedException ifNew = resources.rights(request).declareQueue(name, arguments);
        HandlerResponse elsewhere = ifNew == null
                ? forwardedDeclare(request, name, body.path("node").asString(""))
                : null;
        if (elsewhere != null) {
            return elsewhere;
        }
        var vhost = resources.vhost(request, name.vhost());
        boolean isThere = resources.scope().store().image().queue(name) != null;
        Await.result(vhost.declareQueue(
                new QueueDeclaration(
                        name.value(), false, flag(body, "durable"), false, flag(body, "auto_delete"), arguments),
                NOBODY,
                ifNew));
        return HandlerResponse.createdOrDone(!isThere);
    }

    /**
     * Declares the queue on the given node, because a new queue is placed on the node of its client unless a policy or
     * an argument says otherwise. That node does not check the user again.
     */
    private @Nullable HandlerResponse forwardedDeclare(ControlRequest request, QueueName name, String node) {
        ClusterView cluster = resources.cluster();
        if (node.isEmpty() || node.equals(cluster.scope().store().localNode().value())) {
            return null;
        }
        if (!cluster.image().isLive(new NodeName(node))) {
            throw ControlApiException.badRequest("Node " + node + " could not be contacted");
        }
        return cluster.forward(
                new NodeName(node),
                "PUT",
                PercentEncoding.path("queues", name.vhost().value(), name.value()),
                request.body());
    }

    public static boolean flag(JsonNode body, String member) {
        JsonNode value = body.path(member);
        if (value.isMissingNode() || value.isNull()) {
            return false;
        }
        String word = value.asString("");
        if (!value.isBoolean() && !word.equals("true") && !word.equals("false")) {
            throw ControlApiException.badRequest(List.of("not_boolean", value.asString(value.toString())));
        }
        return value.isBoolean() ? value.booleanValue() : word.equals("true");
    }

    private void checkThere(QueueName name) {
        DefinitionsImage image = resources.scope().store().image();
        if (image.queue(name) == null
                && resources.cluster().image().definitions().queue(name) == null) {
            throw ControlApiException.notFound();
        }
    }

    private HandlerResponse delete(ControlRequest request) {
        QueueName name = name(request);
        checkThere(name);
        resources.rights(request).deleteQueue(name);
        boolean isOperator = request.login() == null;
        if (isOperator && !request.flag("if-unused") && !request.flag("if-empty")) {
            // The operator may delete an exclusive queue of any connection.
            return resources.put(request, new DefinitionChange.DeleteQueue(name));
        }
        Await.result(resources
                .vhost(request, name.vhost())
                .deleteQueue(name.value(), request.flag("if-unused"), request.flag("if-empty"), NOBODY));
        return HandlerResponse.done();
    }

    private HandlerResponse purge(ControlRequest request) {
        QueueName name = name(request);
        resources.rights(request).readQueue(name);
        checkThere(name);
        if (request.login() == null) {
            // Catches up, because a new queue is defined a moment before it has a handle.
            resources.cluster().image();
            var handle = resources.scope().queues().find(name);
            if (handle == null) {
                throw ControlApiException.notFound();
            }
            Await.result(handle.purge());
        } else {
            Await.result(resources.vhost(name.vhost()).purge(name.value(), NOBODY));
        }
        return HandlerResponse.done();
    }

    private HandlerResponse act(ControlRequest request) {
        QueueName name = name(request);
        String action = request.required("action").asString("");
        if (!action.equals(QueueAction.SYNC) && !action.equals(QueueAction.CANCEL_SYNC)) {
            throw ControlApiException.badRequest(List.of("unknown", action));
        }
        QueueDefinition queue = resources.scope().store().image().queue(name);
        if (action.equals(QueueAction.CANCEL_SYNC) && queue != null && queue.isQuorum()) {
            throw ControlApiException.badRequest(
                    "quorum_queue_not_supported: a quorum queue needs all its replicas in sync");
        }
        return atLeader(request, "actions", led -> {
            Await.result(action.equals(QueueAction.SYNC) ? led.synchronise(name) : led.cancelSynchronising(name));
            return HandlerResponse.done();
        });
    }

    private HandlerResponse trace(ControlRequest request) {
        return atLeader(request, "trace", led -> HandlerResponse.of(Await.result(led.traceNext(name(request)))));
    }

    /** Answers here, or lets the node of the queue's leader answer. @param last the end of the request's path */
    private HandlerResponse atLeader(
            ControlRequest request, String last, Function<LocalLeaders, HandlerResponse> here) {
        QueueName name = name(request);
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        QueuePlacement placement = image.placement(name);
        if (placement == null) {
            throw ControlApiException.notFound();
        }
        NodeName leader = placement.leader();
        if (leader == null || !image.isLive(leader)) {
            throw ControlApiException.badRequest("the queue has no leader");
        }
        if (!leader.equals(cluster.scope().store().localNode())) {
            return cluster.forward(
                    leader,
                    request.method(),
                    PercentEncoding.path("queues", name.vhost().value(), name.value(), last),
                    request.body());
        }
        return here.apply(cluster.scope().replicas());
    }
}
