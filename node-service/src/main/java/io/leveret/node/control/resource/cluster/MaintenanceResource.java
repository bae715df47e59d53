package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.Values;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.RebalanceProgress;
import io.leveret.model.control.SyncRequest;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.view.MaintenanceView;
import io.leveret.model.view.MessageStats.Counter;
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
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueReport;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.Pause;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Drains and revives nodes, and spreads the replicas and leaders of queues. */
public final class MaintenanceResource {
    private static final long MEASURE_SECONDS = 2;
    private static final String OWN = "/node/maintenance";
    private static final String SYNC = "sync";
    private static final String LEADERS_ONLY = "leaders-only";

    private final ResourceContext resources;

    public MaintenanceResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "node/maintenance", request -> progress(request.flag(SYNC)))
                .add("PUT", "node/maintenance", this::drain)
                .add("DELETE", "node/maintenance", request -> setDraining(false))
                .add("GET", "maintenance", request -> ofAllNodes())
                .add("GET", "nodes/{node}/maintenance", atNode(() -> progress(false)))
                .add("PUT", "nodes/{node}/maintenance", atNode(() -> setDraining(true)))
                .add("DELETE", "nodes/{node}/maintenance", atNode(() -> setDraining(false)))
                .add(
                        "GET",
                        "rebalance/queues",
                        request -> HandlerResponse.of(rebalancePlan(request).leaders()))
                .add("GET", "rebalance/plan", request -> HandlerResponse.of(rebalancePlan(request)))
                .add("GET", "rebalance/progress", request -> rebalanceProgress())
                .add("POST", "rebalance/queues", this::rebalance)
                .add("DELETE", "rebalance/queues", request -> cancelRebalance());
    }

    private HandlerResponse drain(ControlRequest request) {
        HandlerResponse answer = setDraining(true);
        if (request.flag(SYNC)) {
            Await.result(MirrorSyncResource.start(
                    resources.scope(), resources.cluster().image(), SyncRequest.ALL));
        }
        return answer;
    }

    private HandlerResponse setDraining(boolean isDraining) {
        MetadataStore store = resources.writable().store();
        Await.outcome(store.propose(new ClusterCommand.SetDraining(store.localNode(), isDraining)));
        return HandlerResponse.done();
    }

    /** The same as {@code node/maintenance}, for the node that the path names. */
    private Routes.Handler atNode(Supplier<HandlerResponse> here) {
        return request -> {
            RequestForwarder nodes = new RequestForwarder(resources.cluster());
            return nodes.at(nodes.running(request.part("node")), request, OWN, here);
        };
    }

    /** By the name of each node that answers soon. */
    private HandlerResponse ofAllNodes() {
        ClusterView cluster = resources.cluster();
        Map<String, @Nullable Object> all = new TreeMap<>();
        cluster.glances(new RequestForwarder(cluster).others(), OWN)
                .forEach((node, told) -> all.put(node.value(), told));
        all.put(cluster.scope().store().localNode().value(), progress(false).body());
        return HandlerResponse.of(all);
    }

    /** @param isSynchronising mirrors that are not in sync will be, so that their queues can move */
    private HandlerResponse progress(boolean isSynchronising) {
        ControlContext scope = resources.scope();
        ClusterImage image = resources.cluster().image();
        NodeName self = scope.store().localNode();
        DrainForecast drain = DrainForecast.of(image, self, isSynchronising);
        NodeReport own = Await.result(resources.cluster().local(Set.of(Part.CONNECTIONS), ClusterView.Selection.ALL));
        return HandlerResponse.of(new MaintenanceView(
                image.isDraining(self),
                Objects.requireNonNull(own.connections()).size(),
                drain.moving(),
                scope.bridges().leaving(),
                drain.staying().stream().map(QueueName::toString).toList()));
    }

    private HandlerResponse rebalanceProgress() {
        RebalanceProgress last = resources
                .scope()
                .planner()
                .rebalanceProgress(() -> resources.cluster().image());
        if (last == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.of(last);
    }

    private RebalancePlan rebalancePlan(ControlRequest request) {
        ToLongFunction<QueueName> weights = weights(request);
        return resources
                .scope()
                .planner()
                .rebalancePlan(resources.cluster().image(), weights, !request.flag(LEADERS_ONLY));
    }

    private HandlerResponse rebalance(ControlRequest request) {
        Await.result(resources.writable().planner().rebalance(weights(request), !request.flag(LEADERS_ONLY)));
        return HandlerResponse.done();
    }

    private HandlerResponse cancelRebalance() {
        return HandlerResponse.of(
                Map.of("cancelled", Await.result(resources.writable().planner().cancelRebalance())));
    }

    private ToLongFunction<QueueName> weights(ControlRequest request) {
        BoundedPattern vhosts = pattern(request, "vhost-pattern");
        BoundedPattern queues = pattern(request, "queue-pattern");
        String by = request.query().getOrDefault("by", "number");
        Map<QueueName, Long> weights = new HashMap<>();
        switch (by) {
            case "number" -> resources.cluster().image().placements().keySet().forEach(each -> weights.put(each, 1L));
            case "load" -> weights.putAll(loads());
            default -> throw ControlApiException.badRequest(Values.invalid("rebalance mode", by, "number or load"));
        }
        weights.keySet().removeIf(each -> !vhosts.isIn(each.vhost().value()) || !queues.isIn(each.value()));
        return queue -> weights.getOrDefault(queue, 0L);
    }

    private static BoundedPattern pattern(ControlRequest request, String name) {
        try {
            return BoundedPattern.compile(request.query().getOrDefault(name, ".*"));
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(name + " is not a regular expression: " + e.getMessage());
        }
    }

    /** How many messages enter and leave each queue in the next moments. */
    private Map<QueueName, Long> loads() {
        Map<QueueName, Long> before = traffic();
        try {
            Pause.millis(TimeUnit.SECONDS.toMillis(MEASURE_SECONDS));
        } catch (InterruptedException e) {
            Interruption.keep();
            throw ControlApiException.unavailable("this node is stopping");
        }
        Map<QueueName, Long> loads = traffic();
        loads.replaceAll((queue, total) -> Math.max(0, total - before.getOrDefault(queue, total)));
        return loads;
    }

    private Map<QueueName, Long> traffic() {
        Map<QueueName, Long> totals = new HashMap<>();
        for (NodeReport node : resources.cluster().reports(Set.of(Part.QUEUES), ClusterView.Selection.ALL)) {
            for (QueueReport each : Objects.requireNonNull(node.queues())) {
                totals.put(
                        QueueName.of(each.vhost(), each.name()),
                        each.stats().total(Counter.PUBLISH) + each.stats().total(Counter.DELIVER_GET));
            }
        }
        return totals;
    }
}
