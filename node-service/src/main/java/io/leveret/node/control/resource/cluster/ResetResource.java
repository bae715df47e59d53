package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;

/** Lets nodes forget their rates and the earlier values of their figures. */
public final class ResetResource {
    private final ResourceContext resources;

    public ResetResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("DELETE", "reset", this::all).add("DELETE", "reset/{node}", this::one);
    }

    private HandlerResponse all(ControlRequest request) {
        RequestForwarder nodes = new RequestForwarder(resources.cluster());
        for (NodeName each : nodes.others()) {
            at(each, nodes, request);
        }
        return here();
    }

    private HandlerResponse one(ControlRequest request) {
        RequestForwarder nodes = new RequestForwarder(resources.cluster());
        return at(nodes.running(request.part("node")), nodes, request);
    }

    private HandlerResponse at(NodeName node, RequestForwarder nodes, ControlRequest request) {
        return nodes.at(node, request, PercentEncoding.path("reset", node.value()), this::here);
    }

    private HandlerResponse here() {
        resources.scope().figures().forgetPast();
        return HandlerResponse.done();
    }
}
