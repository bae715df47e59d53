package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.node.control.http.Answer;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.Routes;

/** Lets nodes forget their rates and the earlier values of their figures. */
public final class ResetResource {
    private final Resources resources;

    public ResetResource(Resources resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("DELETE", "reset", this::all).add("DELETE", "reset/{node}", this::one);
    }

    private Answer all(ControlRequest request) {
        Delegation nodes = new Delegation(resources.cluster());
        for (NodeName each : nodes.others()) {
            at(each, nodes, request);
        }
        return here();
    }

    private Answer one(ControlRequest request) {
        Delegation nodes = new Delegation(resources.cluster());
        return at(nodes.running(request.part("node")), nodes, request);
    }

    private Answer at(NodeName node, Delegation nodes, ControlRequest request) {
        return nodes.at(node, request, PercentEncoding.path("reset", node.value()), this::here);
    }

    private Answer here() {
        resources.scope().figures().forgetPast();
        return Answer.done();
    }
}
