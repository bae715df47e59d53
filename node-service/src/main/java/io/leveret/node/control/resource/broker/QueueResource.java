package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.QueueAction;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.QueueView;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.broker.vhost.QueueDirectory;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Routes that list, declare, delete, purge and synchronise queues. */
public final class QueueResource {
    private static final String NO_OWNER = "";
    private static final Duration COUNTS_TIMEOUT = Duration.ofSeconds(1);

    private final ResourceContext resources;
    private final Supplier<LocalLeaders> leaders;
    private final Supplier<QueueDirectory> queues;

    public QueueResource(ResourceContext resources, Supplier<LocalLeaders> leaders, Supplier<QueueDirectory> queues) {
        this.resources = resources;
        this.leaders = leaders;
        this.queues = queues;
    }

    public void addTo(Routes routes) {
        routes.add(QueueOperations.LIST, this::listAll)
                .add(QueueOperations.LIST_IN_VHOST, this::listInVhost)
                .add(QueueOperations.GET, this::get)
                .add(QueueOperations.DECLARE, this::declare)
                .add(QueueOperations.DELETE, this::delete)
                .add(DeletionOperations.QUEUE, this::previewDeletion)
                .add(QueueOperations.PURGE, this::purge)
                .add(QueueOperations.ACTION, this::runAction)
                .add(MessageOperations.TRACE, this::trace)
                .add(PeerOperations.LAGGING_MIRRORS, this::laggingMirrors)
                .add(PeerOperations.MIRRORS, this::localMirrors);
    }

    public static QueueName name(ControlRequest request) {
        try {
            return new QueueName(request.vhost(), request.pathParam("name"));
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest("queue should be less than 255 bytes, actually was "
                    + request.pathParam("name").length() + "\n");
        }
    }

    private HandlerResponse listAll(ControlRequest request) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        List<QueueDefinition> queues = new ArrayList<>();
        image.definitions().vhosts().keySet().forEach(vhost -> queues.addAll(listedQueues(request, image, vhost)));
        return list(request, cluster, image, queues, Selection.ALL);
    }

    private HandlerResponse listInVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        ClusterImage image = resources.requireVhost(vhost);
        return list(
                request, resources.cluster(), image, listedQueues(request, image, vhost), new Selection(vhost, null));
    }

    /** Returns ordinary queues, or internal ones on request. Never both, as scripts may delete all they list. */
    private static Collection<QueueDefinition> listedQueues(
            ControlRequest request, ClusterImage image, VhostName vhost) {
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
                request.flag("disable_stats") ? Map.of() : SyncProgress.collect(cluster, image, selection);
        List<QueueView> queueViews = new ArrayList<>();
        queues.forEach(queue -> queueViews.add(views.view(queue, progress.getOrDefault(queue.name(), Map.of()))));
        return HandlerResponse.ok(queueViews);
    }

    private HandlerResponse get(ControlRequest request) {
        QueueName name = name(request);
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        QueueDefinition queue = image.definitions().queue(name);
        if (queue == null) {
            throw ControlApiException.notFound();
        }
        boolean isStatsDisabled = request.flag("disable_stats");
        List<NodeReport> reports = isStatsDisabled
                ? List.of()
                : cluster.reports(Set.of(Part.QUEUES, Part.CHANNELS), new Selection(null, name).withSamples(request));
        QueueViews views = new QueueViews(cluster, image, reports);
        List<ConsumerView> consumers = new ArrayList<>();
        ConsumerViews.of(reports, views).stream()
                .filter(consumer -> consumer.queue().name().equals(name.value())
                        && consumer.queue().vhost().equals(name.vhost().value()))
                .forEach(consumers::add);
        Map<NodeName, MirrorProgress> progress = isStatsDisabled ? Map.of() : progress(cluster, image, name);
        QueueView view = views.view(queue, progress, isStatsDisabled ? null : consumers);
        return HandlerResponse.ok(isStatsDisabled ? view : QueueDetails.of(view, reports));
    }

    private Map<NodeName, MirrorProgress> progress(ClusterView cluster, ClusterImage image, QueueName name) {
        QueuePlacement placement = image.placement(name);
        NodeName leader = placement == null ? null : placement.leader();
        if (placement == null || leader == null || placement.replicas().size() < 2 || !image.isLive(leader)) {
            return Map.of();
        }
        if (leader.equals(cluster.store().localNode())) {
            return Await.result(leaders.get().mirrorProgress(name));
        }
        Map<NodeName, MirrorProgress> byNode = new HashMap<>();
        JsonNode response =
                cluster.tryGet(leader, PeerOperations.MIRRORS.path(name.vhost().value(), name.value()));
        if (response != null) {
            response.properties()
                    .forEach(entry -> byNode.put(
                            new NodeName(entry.getKey()), Json.convert(entry.getValue(), MirrorProgress.class)));
        }
        return byNode;
    }

    private HandlerResponse laggingMirrors(ControlRequest request) {
        String vhost = request.query().get("vhost");
        ClusterView cluster = resources.cluster();
        Selection selection = vhost == null ? Selection.ALL : new Selection(new VhostName(vhost), null);
        return HandlerResponse.ok(SyncProgress.local(cluster, cluster.store().cluster(), selection));
    }

    private HandlerResponse localMirrors(ControlRequest request) {
        Map<String, MirrorProgress> byName = new HashMap<>();
        Await.result(leaders.get().mirrorProgress(name(request)))
                .forEach((node, progress) -> byName.put(node.value(), progress));
        return HandlerResponse.ok(byName);
    }

    private HandlerResponse declare(ControlRequest request) {
        QueueName name = name(request);
        JsonNode body = request.json();
        Map<String, Object> arguments = Json.toMap(body.path("arguments"));
        AccessRefusedException refusalIfNew = resources.permissions(request).checkDeclareQueue(name, arguments);
        HandlerResponse forwarded = refusalIfNew == null
                ? forwardDeclare(request, name, body.path("node").asString(""))
                : null;
        if (forwarded != null) {
            return forwarded;
        }
        var vhost = resources.vhost(request, name.vhost());
        boolean exists = resources.store().image().queue(name) != null;
        Await.result(vhost.declareQueue(
                new QueueDeclaration(
                        name.value(), false, flag(body, "durable"), false, flag(body, "auto_delete"), arguments),
                NO_OWNER,
                refusalIfNew));
        return HandlerResponse.createdOrNoContent(!exists);
    }

    /**
     * Forwards a queue declaration to the node named in the request, because by default a queue is placed on the node
     * that declares it. Returns null to declare locally. The target node does not authorise the user again.
     */
    private @Nullable HandlerResponse forwardDeclare(ControlRequest request, QueueName name, String node) {
        ClusterView cluster = resources.cluster();
        if (node.isEmpty() || node.equals(cluster.store().localNode().value())) {
            return null;
        }
        if (!cluster.image().isLive(new NodeName(node))) {
            throw ControlApiException.badRequest("Node " + node + " could not be contacted");
        }
        return cluster.forward(
                new NodeName(node),
                "PUT",
                QueueOperations.DECLARE.path(name.vhost().value(), name.value()),
                request.body());
    }

    public static boolean flag(JsonNode body, String field) {
        JsonNode value = body.path(field);
        if (value.isMissingNode() || value.isNull()) {
            return false;
        }
        String text = value.asString("");
        if (!value.isBoolean() && !text.equals("true") && !text.equals("false")) {
            throw ControlApiException.badRequest(List.of("not_boolean", value.asString(value.toString())));
        }
        return value.isBoolean() ? value.booleanValue() : text.equals("true");
    }

    private void requireExists(QueueName name) {
        DefinitionsImage image = resources.store().image();
        if (image.queue(name) == null
                && resources.cluster().image().definitions().queue(name) == null) {
            throw ControlApiException.notFound();
        }
    }

    private QueueName requireDeletable(ControlRequest request) {
        QueueName name = name(request);
        requireExists(name);
        resources.permissions(request).checkDeleteQueue(name);
        return name;
    }

    private HandlerResponse previewDeletion(ControlRequest request) {
        return ClusterFacts.previewDeletion(
                resources, request, new DefinitionChange.DeleteQueue(requireDeletable(request)));
    }

    private HandlerResponse delete(ControlRequest request) {
        QueueName name = requireDeletable(request);
        String note = describeContents(name);
        boolean isOperator = request.login() == null;
        if (isOperator && !request.flag("if-unused") && !request.flag("if-empty")) {
            QueueHandle handle = queues.get().find(name);
            if (handle != null) {
                Await.result(handle.drainDeadLetters());
            }
            // Bypass the ownership check, so that the CLI can delete another connection's exclusive queue.
            return resources
                    .submitAndRespond(request, new DefinitionChange.DeleteQueue(name))
                    .withAuditNote(note);
        }
        Await.result(resources
                .vhost(request, name.vhost())
                .deleteQueue(name.value(), request.flag("if-unused"), request.flag("if-empty"), NO_OWNER));
        return HandlerResponse.noContent().withAuditNote(note);
    }

    /** Describes what a deletion would drop. The count in queue.delete-ok omits unacked messages, and is 0 if unknown. */
    private String describeContents(QueueName name) {
        QueuePlacement placement = resources.store().cluster().placement(name);
        QueueHandle handle = queues.get().find(name);
        QueueCounts counts = handle == null || placement == null || placement.leader() == null
                ? null
                : Await.resultOrNull(handle.counts(), COUNTS_TIMEOUT);
        return (counts == null ? DroppedMessages.UNKNOWN : DroppedMessages.exactly(counts.messages())).text();
    }

    private HandlerResponse purge(ControlRequest request) {
        QueueName name = name(request);
        resources.permissions(request).checkReadQueue(name);
        requireExists(name);
        long count;
        if (request.login() == null) {
            // Wait for up-to-date metadata first, because a new queue's handle is created shortly after its definition.
            resources.cluster().image();
            var handle = queues.get().find(name);
            if (handle == null) {
                throw ControlApiException.notFound();
            }
            count = Await.result(handle.purge());
        } else {
            count = Await.result(resources.vhost(name.vhost()).purge(name.value(), NO_OWNER));
        }
        return HandlerResponse.noContent()
                .withAuditNote(DroppedMessages.exactly(count).text());
    }

    private HandlerResponse runAction(ControlRequest request) {
        QueueName name = name(request);
        String action = request.requiredField("action").asString("");
        if (!action.equals(QueueAction.SYNC) && !action.equals(QueueAction.CANCEL_SYNC)) {
            throw ControlApiException.badRequest(List.of("unknown", action));
        }
        QueueDefinition queue = resources.store().image().queue(name);
        if (action.equals(QueueAction.CANCEL_SYNC)
                && queue != null
                && queue.type().replicatesByMajority()) {
            throw ControlApiException.badRequest(
                    "quorum_queue_not_supported: a quorum queue needs all its replicas in sync");
        }
        return atLeader(request, QueueOperations.ACTION, leaders -> {
            Await.result(action.equals(QueueAction.SYNC) ? leaders.synchronise(name) : leaders.cancelSync(name));
            return HandlerResponse.noContent();
        });
    }

    private HandlerResponse trace(ControlRequest request) {
        return atLeader(
                request,
                MessageOperations.TRACE,
                leaders -> HandlerResponse.ok(Await.result(leaders.traceNext(name(request)))));
    }

    /** Runs the handler if this node leads the queue, or else forwards the request to the leader's node. */
    private HandlerResponse atLeader(
            ControlRequest request, Operation<?> operation, Function<LocalLeaders, HandlerResponse> handler) {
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
        if (!leader.equals(cluster.store().localNode())) {
            return cluster.forward(
                    leader, request.method(), operation.path(name.vhost().value(), name.value()), request.body());
        }
        return handler.apply(leaders.get());
    }
}
