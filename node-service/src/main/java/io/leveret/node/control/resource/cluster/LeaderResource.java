package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.broker.QueueResource;
import io.leveret.node.control.spi.ControlContext;

/** Moves the leader of one queue to a chosen node. */
public final class LeaderResource {
    private final ResourceContext resources;

    public LeaderResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("PUT", "queues/{vhost}/{queue}/leader", this::move);
    }

    private HandlerResponse move(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        ControlContext scope = resources.writable();
        RequestForwarder nodes = new RequestForwarder(resources.cluster());
        QueuePlacement queue = nodes.queue(name);
        NodeName to = nodes.running(request.required("node").asString(""));
        if (nodes.leader(queue).equals(to)) {
            return HandlerResponse.done();
        }
        if (!Await.result(scope.planner().moveLeader(name, to))) {
            throw ControlApiException.badRequest(
                    to + " cannot lead queue " + name + ": " + obstacle(queue, to, nodes.image()));
        }
        QueuePlacement after = resources.cluster().image().placement(name);
        if (after == null || !after.isLedBy(to)) {
            throw ControlApiException.badRequest(
                    "the copies of queue " + name + " changed meanwhile, and " + to + " does not lead it. Try again");
        }
        return HandlerResponse.done();
    }

    private static String obstacle(QueuePlacement queue, NodeName to, ClusterImage image) {
        if (queue.replica(to) == null) {
            return "it has no mirror of the queue. Add one with a policy";
        }
        if (!queue.isInSync(to)) {
            return "its mirror is not in sync. Synchronise it first";
        }
        return image.isDraining(to)
                ? "it is drained. Revive it first"
                : "the queue's policy does not allow a replica there";
    }
}
