package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Answer;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlRefusal;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.scope.ControlScope;

/** Moves the leader of one queue to a chosen node. */
public final class LeaderResource {
    private final Resources resources;

    public LeaderResource(Resources resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("PUT", "queues/{vhost}/{queue}/leader", this::move);
    }

    private Answer move(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        ControlScope scope = resources.writable();
        Delegation nodes = new Delegation(resources.cluster());
        QueuePlacement queue = nodes.queue(name);
        NodeName to = nodes.running(request.required("node").asString(""));
        if (nodes.leader(queue).equals(to)) {
            return Answer.done();
        }
        if (!Await.result(scope.planner().moveLeader(name, to))) {
            throw ControlRefusal.badRequest(
                    to + " cannot lead queue " + name + ": " + obstacle(queue, to, nodes.image()));
        }
        QueuePlacement after = resources.cluster().image().placement(name);
        if (after == null || !after.isLedBy(to)) {
            throw ControlRefusal.badRequest(
                    "the copies of queue " + name + " changed meanwhile, and " + to + " does not lead it. Try again");
        }
        return Answer.done();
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
