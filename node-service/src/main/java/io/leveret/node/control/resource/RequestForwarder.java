package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.view.ClusterView;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Forwards a request to the node that must handle it. The caller must have checked the user's permissions. */
public final class RequestForwarder {
    private final ClusterView cluster;
    private final ClusterImage image;

    public RequestForwarder(ClusterView cluster) {
        this.cluster = cluster;
        this.image = cluster.image();
    }

    public ClusterImage image() {
        return image;
    }

    /** Returns the member with this name, and rejects the request if it is unknown or down. */
    public NodeName requireNode(String name) {
        return image.nodes().keySet().stream()
                .filter(member -> member.value().equals(name))
                .findFirst()
                .orElseThrow(() -> new ControlApiException(
                        404,
                        "not_found",
                        "node '" + name + "' not found in the cluster. Its nodes are "
                                + image.nodes().keySet()));
    }

    /** Like {@link #requireNode}, but also rejects a node that is down. */
    public NodeName requireLiveNode(String name) {
        NodeName node = requireNode(name);
        if (!image.isLive(node)) {
            throw ControlApiException.badRequest(node + " is down. Start it first");
        }
        return node;
    }

    public List<NodeName> otherLiveNodes() {
        return image.otherLiveNodes(cluster.store().localNode());
    }

    private boolean isSelf(NodeName node) {
        return node.equals(cluster.store().localNode());
    }

    public QueuePlacement requireQueue(QueueName name) {
        QueuePlacement queue = image.placement(name);
        if (queue == null) {
            throw new ControlApiException(404, "not_found", "queue " + name + " not found");
        }
        return queue;
    }

    public NodeName requireLeader(QueuePlacement queue) {
        NodeName leader = queue.leader();
        if (leader == null || !image.isLive(leader)) {
            throw ControlApiException.badRequest(
                    "queue " + queue.queue() + " has no leader. Start one of " + queue.nodes() + " first");
        }
        return leader;
    }

    /** Runs the handler if the given node is the local one. Otherwise forwards the request to that node. */
    public HandlerResponse handleOrForward(
            NodeName node, ControlRequest request, String path, Supplier<HandlerResponse> handler) {
        if (isSelf(node)) {
            return handler.get();
        }
        HandlerResponse response = cluster.forward(node, request.method(), path, request.body());
        if (response.body() instanceof JsonNode body
                && body.path("error")
                        .asString("")
                        .equals(ControlApiException.notFound().error())) {
            throw ControlApiException.badRequest(
                    node + " runs an older release, which does not support this operation. Upgrade it first");
        }
        return response;
    }
}
