package io.leveret.node.control.resource.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.api.BridgeOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.view.FederationLinkView;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.federation.FederationLink;
import io.leveret.node.bridge.federation.FederationPlanner;
import io.leveret.node.bridge.federation.FederationReport;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Routes for the status of federation links. The links are defined by parameters and policies. */
public final class FederationResource {
    private final ResourceContext resources;
    private final Supplier<BridgeManager> bridges;
    private final FederationPlanner federation = new FederationPlanner();

    public FederationResource(ResourceContext resources, Supplier<BridgeManager> bridges) {
        this.resources = resources;
        this.bridges = bridges;
    }

    public void addTo(Routes routes) {
        routes.add(BridgeOperations.LINKS, request -> HandlerResponse.ok(listLinks(vhost -> true)))
                .add(BridgeOperations.LINKS_IN_VHOST, this::listInVhost)
                .add(PeerOperations.LINKS, request -> HandlerResponse.ok(localLinks()))
                .add(BridgeOperations.RESTART_LINK, this::restart);
    }

    private HandlerResponse listInVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        resources.requireVhost(vhost);
        return HandlerResponse.ok(listLinks(vhost::equals));
    }

    private List<FederationLinkView> localLinks() {
        String self = resources.store().localNode().value();
        List<FederationLinkView> links = new ArrayList<>();
        for (BridgeManager.RunningBridge bridge : bridges.get().localBridges()) {
            if (bridge.plan() instanceof FederationLink link) {
                links.add(FederationReport.view(bridge.task(), link, self, bridge.progress()));
            }
        }
        return links;
    }

    /** Lists the links of the matching vhosts, including stopped ones and those on unresponsive nodes. */
    private List<FederationLinkView> listLinks(Predicate<VhostName> vhostFilter) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        Plans plans = Plans.of(image, List.of(federation));
        List<FederationLinkView> links = new ArrayList<>();
        plans.failures().stream()
                .map(FederationReport::view)
                .filter(link -> link.vhost().isEmpty() || vhostFilter.test(new VhostName(link.vhost())))
                .forEach(links::add);
        if (plans.byTask().isEmpty()) {
            return links;
        }
        List<FederationLinkView> running = cluster.collectAll(localLinks(), PeerOperations.LINKS);
        Map<String, FederationLinkView> byId = running.stream()
                .collect(Collectors.toMap(FederationLinkView::id, link -> link, (first, second) -> first));
        plans.byTask().forEach((task, plan) -> {
            FederationLink link = (FederationLink) plan;
            if (vhostFilter.test(link.vhost())) {
                FederationLinkView view = byId.get(FederationReport.id(task));
                links.add(view == null ? FederationReport.view(task, link, null, null) : view);
            }
        });
        return links;
    }

    private HandlerResponse restart(ControlRequest request) {
        VhostName vhost = request.vhost();
        String id = request.pathParam("name");
        FederationLinkView link = listLinks(vhost::equals).stream()
                .filter(view -> view.id().equals(id) && view.node() != null)
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
        NodeName owner = new NodeName(String.valueOf(link.node()));
        if (!owner.equals(resources.store().localNode())) {
            return resources
                    .cluster()
                    .forward(owner, "POST", BridgeOperations.RESTART_LINK.path(vhost.value(), id), new byte[0]);
        }
        for (BridgeManager.RunningBridge bridge : bridges.get().localBridges()) {
            if (FederationReport.id(bridge.task()).equals(id)
                    && Await.result(bridges.get().restart(bridge.task()))) {
                return HandlerResponse.noContent();
            }
        }
        throw ControlApiException.notFound();
    }
}
