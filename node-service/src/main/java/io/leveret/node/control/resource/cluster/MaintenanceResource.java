package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.Values;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.model.control.SyncRequest;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.MaintenanceView;
import io.leveret.model.view.MessageStats.Counter;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.safety.DrainForecast;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.control.spi.PlacementControl;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueReport;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes that drain and revive nodes, and rebalance queue replicas and leaders. */
public final class MaintenanceResource {
    private static final long LOAD_SAMPLE_SECONDS = 2;
    private static final String SYNC = "sync";
    private static final String LEADERS_ONLY = "leaders-only";
    private static final Predicate<QueueType> ANY_TYPE = type -> true;

    private final ResourceContext resources;
    private final MirrorSyncResource mirrorSync;
    private final Supplier<ListenerControl> listeners;
    private final Supplier<BridgeManager> bridges;
    private final Supplier<PlacementControl> planner;

    public MaintenanceResource(
            ResourceContext resources,
            MirrorSyncResource mirrorSync,
            Supplier<ListenerControl> listeners,
            Supplier<BridgeManager> bridges,
            Supplier<PlacementControl> planner) {
        this.resources = resources;
        this.mirrorSync = mirrorSync;
        this.listeners = listeners;
        this.bridges = bridges;
        this.planner = planner;
    }

    public void addTo(Routes routes) {
        routes.add(LocalOperations.MAINTENANCE, request -> progress(request.flag(SYNC)))
                .add(LocalOperations.DRAIN, this::drain)
                .add(LocalOperations.REVIVE, request -> setDraining(false))
                .add(NodeOperations.ALL_MAINTENANCE, request -> progressOfAllNodes())
                .add(NodeOperations.MAINTENANCE, atNode(() -> progress(false)))
                .add(NodeOperations.DRAIN, atNode(() -> setDraining(true)))
                .add(NodeOperations.REVIVE, atNode(() -> setDraining(false)))
                .add(
                        ClusterOperations.PLAN_LEADERS,
                        request -> HandlerResponse.ok(
                                rebalancePlan(request, ANY_TYPE).leaders()))
                .add(ClusterOperations.PLAN, request -> HandlerResponse.ok(rebalancePlan(request, ANY_TYPE)))
                .add(
                        ClusterOperations.PLAN_TYPE,
                        request -> HandlerResponse.ok(rebalancePlan(request, ofType(request))))
                .add(ClusterOperations.PROGRESS, request -> rebalanceProgress())
                .add(ClusterOperations.REBALANCE, request -> rebalance(request, ANY_TYPE))
                .add(ClusterOperations.REBALANCE_TYPE, request -> rebalance(request, ofType(request)))
                .add(ClusterOperations.CANCEL_REBALANCE, request -> cancelRebalance());
    }

    private HandlerResponse drain(ControlRequest request) {
        HandlerResponse response = setDraining(true);
        if (request.flag(SYNC)) {
            Await.result(mirrorSync.start(resources.cluster().image(), SyncRequest.ALL));
        }
        return response;
    }

    private HandlerResponse setDraining(boolean isDraining) {
        MetadataStore store = resources.requireWritable();
        Await.outcome(store.propose(new ClusterCommand.SetDraining(store.localNode(), isDraining)));
        return NodeResource.mapErrors(() -> {
            Await.result(listeners.get().whenUpdated());
            return HandlerResponse.noContent();
        });
    }

    /** Returns a route handler that runs a maintenance request on the node named in the path, forwarding if needed. */
    private Routes.Handler atNode(Supplier<HandlerResponse> handler) {
        return request -> {
            RequestForwarder forwarder = new RequestForwarder(resources.cluster());
            return forwarder.handleOrForward(
                    forwarder.requireLiveNode(request.pathParam("name")),
                    request,
                    LocalOperations.MAINTENANCE.path(),
                    handler);
        };
    }

    /** Returns the maintenance status of each node that responds promptly, by node name. */
    private HandlerResponse progressOfAllNodes() {
        ClusterView cluster = resources.cluster();
        Map<String, @Nullable Object> byNode = new TreeMap<>();
        cluster.tryGetAll(new RequestForwarder(cluster).otherLiveNodes(), LocalOperations.MAINTENANCE.path())
                .forEach((node, status) -> byNode.put(node.value(), status));
        byNode.put(cluster.store().localNode().value(), progress(false).body());
        return HandlerResponse.ok(byNode);
    }

    /** Reports this node's drain progress. If {@code isSynchronising}, assumes that lagging mirrors will catch up. */
    private HandlerResponse progress(boolean isSynchronising) {
        ClusterImage image = resources.cluster().image();
        NodeName self = resources.store().localNode();
        DrainForecast drain = DrainForecast.of(image, self, isSynchronising);
        NodeReport report =
                Await.result(resources.cluster().localReport(Set.of(Part.CONNECTIONS), ClusterView.Selection.ALL));
        return HandlerResponse.ok(new MaintenanceView(
                image.isDraining(self),
                Objects.requireNonNull(report.connections()).size(),
                drain.movableCount(),
                bridges.get().pendingHandoverCount(),
                drain.unmovableQueues().stream().map(QueueName::toString).toList()));
    }

    private HandlerResponse rebalanceProgress() {
        RebalanceProgress progress =
                planner.get().rebalanceProgress(() -> resources.cluster().image());
        if (progress == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(progress);
    }

    private RebalancePlan rebalancePlan(ControlRequest request, Predicate<QueueType> types) {
        ToLongFunction<QueueName> weights = weights(request, types);
        return planner.get().rebalancePlan(resources.cluster().image(), weights, !request.flag(LEADERS_ONLY));
    }

    private HandlerResponse rebalance(ControlRequest request, Predicate<QueueType> types) {
        resources.requireWritable();
        Await.result(planner.get().rebalance(weights(request, types), !request.flag(LEADERS_ONLY)));
        return HandlerResponse.noContent();
    }

    private HandlerResponse cancelRebalance() {
        resources.requireWritable();
        return HandlerResponse.ok(Map.of("cancelled", Await.result(planner.get().cancelRebalance())));
    }

    private static Predicate<QueueType> ofType(ControlRequest request) {
        String keyword = request.pathParam("type");
        if (Stream.of(QueueType.values()).noneMatch(type -> type.hasKeyword(keyword))) {
            throw ControlApiException.badRequest(Values.invalid("queue type", keyword, "classic, quorum or stream"));
        }
        return type -> type.hasKeyword(keyword);
    }

    private ToLongFunction<QueueName> weights(ControlRequest request, Predicate<QueueType> types) {
        BoundedPattern vhosts = pattern(request, "vhost-pattern");
        BoundedPattern queues = pattern(request, "queue-pattern");
        String mode = request.query().getOrDefault("by", "number");
        Map<QueueName, Long> weights = new HashMap<>();
        switch (mode) {
            case "number" -> resources.cluster().image().placements().keySet().forEach(queue -> weights.put(queue, 1L));
            case "load" -> weights.putAll(measureLoads());
            default -> throw ControlApiException.badRequest(Values.invalid("rebalance mode", mode, "number or load"));
        }
        weights.keySet().removeIf(queue -> !vhosts.isIn(queue.vhost().value()) || !queues.isIn(queue.value()));
        DefinitionsImage definitions = resources.store().image();
        weights.keySet().removeIf(name -> {
            QueueDefinition queue = definitions.queue(name);
            return queue == null || !types.test(queue.type());
        });
        return queue -> weights.getOrDefault(queue, 0L);
    }

    private static BoundedPattern pattern(ControlRequest request, String name) {
        try {
            return BoundedPattern.compile(request.query().getOrDefault(name, ".*"));
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(name + " is not a regular expression: " + e.getMessage());
        }
    }

    /** Measures how many messages enter and leave each queue over a short interval. */
    private Map<QueueName, Long> measureLoads() {
        Map<QueueName, Long> before = messageTotals();
        Await.sleepMillis(TimeUnit.SECONDS.toMillis(LOAD_SAMPLE_SECONDS));
        Map<QueueName, Long> loads = messageTotals();
        loads.replaceAll((queue, total) -> Math.max(0, total - before.getOrDefault(queue, total)));
        return loads;
    }

    private Map<QueueName, Long> messageTotals() {
        Map<QueueName, Long> totals = new HashMap<>();
        for (NodeReport node : resources.cluster().reports(Set.of(Part.QUEUES), ClusterView.Selection.ALL)) {
            for (QueueReport report : Objects.requireNonNull(node.queues())) {
                totals.put(
                        QueueName.of(report.vhost(), report.name()),
                        report.stats().total(Counter.PUBLISH) + report.stats().total(Counter.DELIVER_GET));
            }
        }
        return totals;
    }
}
