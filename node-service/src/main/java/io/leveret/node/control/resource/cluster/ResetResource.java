package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.api.NodeOperations;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.metrics.LocalStatistics;
import java.util.function.Supplier;

/** Routes that reset the message rates and metric history of nodes. */
public final class ResetResource {
    private final ResourceContext resources;
    private final Supplier<LocalStatistics> statistics;

    public ResetResource(ResourceContext resources, Supplier<LocalStatistics> statistics) {
        this.resources = resources;
        this.statistics = statistics;
    }

    public void addTo(Routes routes) {
        routes.add(NodeOperations.RESET_ALL_STATS, this::resetAll).add(NodeOperations.RESET_STATS, this::resetOne);
    }

    private HandlerResponse resetAll(ControlRequest request) {
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        for (NodeName node : forwarder.otherLiveNodes()) {
            resetNode(node, forwarder, request);
        }
        return resetLocal();
    }

    private HandlerResponse resetOne(ControlRequest request) {
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        return resetNode(forwarder.requireLiveNode(request.pathParam("name")), forwarder, request);
    }

    private HandlerResponse resetNode(NodeName node, RequestForwarder forwarder, ControlRequest request) {
        return forwarder.handleOrForward(
                node, request, NodeOperations.RESET_STATS.path(node.value()), this::resetLocal);
    }

    private HandlerResponse resetLocal() {
        statistics.get().resetHistory();
        return HandlerResponse.noContent();
    }
}
