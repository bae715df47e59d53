package io.leveret.node.control.resource.bridge;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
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
import java.util.stream.Collectors;

/** The states of the federation links. Parameters and policies define them. */
public final class FederationResource {
    private final ResourceContext resources;
    private final FederationPlanner federation = new FederationPlanner();

    public FederationResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "federation-links", request -> HandlerResponse.of(all(vhost -> true)))
                .add("GET", "federation-links/{vhost}", this::ofVhost)
                .add("GET", "node/federation-links", request -> HandlerResponse.of(here()))
                .add("POST", "federation-links/{vhost}/{link}/restart", this::restart);
    }

    private BridgeManager bridges() {
        return resources.scope().bridges();
    }

    private HandlerResponse ofVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        resources.imageWith(vhost);
        return HandlerResponse.of(all(vhost::equals));
    }

    private List<FederationLinkView> here() {
        String self = resources.scope().store().localNode().value();
        List<FederationLinkView> links = new ArrayList<>();
        for (BridgeManager.RunningBridge each : bridges().here()) {
            if (each.plan() instanceof FederationLink link) {
                links.add(FederationReport.view(each.task(), link, self, each.progress()));
            }
        }
        return links;
    }

    /** The links that nodes run, and those that no node runs or whose node does not answer. */
    private List<FederationLinkView> all(Predicate<VhostName> which) {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        Plans plans = Plans.of(image, List.of(federation));
        List<FederationLinkView> links = new ArrayList<>();
        plans.failures().stream()
                .map(FederationReport::view)
                .filter(each -> each.vhost().isEmpty() || which.test(new VhostName(each.vhost())))
                .forEach(links::add);
        if (plans.byTask().isEmpty()) {
            return links;
        }
        List<FederationLinkView> running =
                cluster.ofAllNodes(here(), "/node/federation-links", FederationLinkView.class);
        Map<String, FederationLinkView> byId = running.stream()
                .collect(Collectors.toMap(FederationLinkView::id, each -> each, (first, second) -> first));
        plans.byTask().forEach((task, plan) -> {
            FederationLink link = (FederationLink) plan;
            if (which.test(link.vhost())) {
                FederationLinkView view = byId.get(FederationReport.id(task));
                links.add(view == null ? FederationReport.view(task, link, null, null) : view);
            }
        });
        return links;
    }

    private HandlerResponse restart(ControlRequest request) {
        VhostName vhost = request.vhost();
        String id = request.part("link");
        FederationLinkView link = all(vhost::equals).stream()
                .filter(each -> each.id().equals(id) && each.node() != null)
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
        NodeName owner = new NodeName(String.valueOf(link.node()));
        if (!owner.equals(resources.scope().store().localNode())) {
            return resources
                    .cluster()
                    .forward(
                            owner,
                            "POST",
                            PercentEncoding.path("federation-links", vhost.value(), id, "restart"),
                            new byte[0]);
        }
        for (BridgeManager.RunningBridge each : bridges().here()) {
            if (FederationReport.id(each.task()).equals(id)
                    && Await.result(bridges().restart(each.task()))) {
                return HandlerResponse.done();
            }
        }
        throw ControlApiException.notFound();
    }
}
