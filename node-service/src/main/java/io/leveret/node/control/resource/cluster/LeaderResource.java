package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.api.QueueOperations;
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
import io.leveret.node.control.spi.PlacementControl;
import java.util.function.Supplier;

/** Moves the leader of one queue to a chosen node. */
public final class LeaderResource {
    private final ResourceContext resources;
    private final Supplier<PlacementControl> planner;

    public LeaderResource(ResourceContext resources, Supplier<PlacementControl> planner) {
        this.resources = resources;
        this.planner = planner;
    }

    public void addTo(Routes routes) {
        routes.add(QueueOperations.MOVE_LEADER, this::move);
    }

    private HandlerResponse move(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.requireWritable();
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        QueuePlacement queue = forwarder.requireQueue(name);
        NodeName target =
                forwarder.requireLiveNode(request.requiredField("node").asString(""));
        if (forwarder.requireLeader(queue).equals(target)) {
            return HandlerResponse.noContent();
        }
        if (!Await.result(planner.get().moveLeader(name, target))) {
            throw ControlApiException.badRequest(
                    target + " cannot lead queue " + name + ": " + refusalReason(queue, target, forwarder.image()));
        }
        QueuePlacement updated = resources.cluster().image().placement(name);
        if (updated == null || !updated.isLedBy(target)) {
            throw ControlApiException.badRequest("the copies of queue " + name + " changed meanwhile, and " + target
                    + " does not lead it. Try again");
        }
        return HandlerResponse.noContent();
    }

    private static String refusalReason(QueuePlacement queue, NodeName target, ClusterImage image) {
        if (queue.replica(target) == null) {
            return "it has no mirror of the queue. Add one with a policy";
        }
        if (!queue.isInSync(target)) {
            return "its mirror is not in sync. Synchronise it first";
        }
        return image.isDraining(target)
                ? "it is drained. Revive it first"
                : "the queue's policy does not allow a replica there";
    }
}
