package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.safety.AtRiskQueue;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes a node that is down from the cluster. The caller must accept what is lost by that. */
public final class ForgetResource {
    private static final Logger LOG = LoggerFactory.getLogger(ForgetResource.class);
    private static final int NAMED_MAX = 5;

    private final ResourceContext resources;

    public ForgetResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(
                        "GET",
                        "nodes/{node}/only-copies",
                        request -> answer(AtRiskQueue.of(imageWith(request), node(request))))
                .add("DELETE", "nodes/{node}", this::forget)
                .add(
                        "GET",
                        "node/process/members/{node}/only-copies",
                        request -> NodeResource.answered(() -> answer(storedOnlyCopies(request))))
                .add(
                        "DELETE",
                        "node/process/members/{node}",
                        request -> NodeResource.answered(() -> forgetOffline(request)));
    }

    private static NodeName node(ControlRequest request) {
        return new NodeName(request.part("node"));
    }

    private ClusterImage imageWith(ControlRequest request) {
        ClusterImage image = Await.result(resources.writable().store().clusterUpToDate());
        if (!image.isMember(node(request))) {
            throw ControlApiException.notFound();
        }
        return image;
    }

    private HandlerResponse forget(ControlRequest request) {
        NodeName node = node(request);
        ClusterImage image = imageWith(request);
        if (image.isLive(node)) {
            throw ControlApiException.badRequest("the node is running");
        }
        List<AtRiskQueue> lost = AtRiskQueue.of(image, node);
        refuseIfAny(node, lost.stream().filter(accepted(request).negate()).toList(), "--force");
        MetadataStore store = resources.writable().store();
        if (image.node(node) == null) {
            // It has never been up, and only a node with a record can be forgotten. A witness gets no queue meanwhile.
            Await.outcome(
                    store.propose(new ClusterCommand.NodeUp(node, 0, new UUID(0, 0), NodeRole.WITNESS, Set.of())));
            Await.result(store.propose(new ClusterCommand.NodeDown(node, 0)));
        }
        Await.outcome(store.propose(new ClusterCommand.ForgetNode(node)));
        LOG.warn("node {} was removed from the cluster (forget_cluster_node)", node);
        lost.forEach(each -> LOG.warn("queue {} has lost the messages that only node {} had", each.queue(), node));
        // The operator may stop the next node at once.
        Await.result(store.voteEnded(node));
        return answer(lost);
    }

    private List<AtRiskQueue> storedOnlyCopies(ControlRequest request) {
        ClusterImage image = resources.node().member().storedMetadata();
        if (image.node(node(request)) == null) {
            throw ControlApiException.notFound();
        }
        return AtRiskQueue.of(image, node(request));
    }

    /** The broker is stopped, and the majority is gone. The node is forgotten by a forced start. */
    private HandlerResponse forgetOffline(ControlRequest request) {
        List<AtRiskQueue> lost = storedOnlyCopies(request);
        refuseIfAny(
                node(request), lost.stream().filter(accepted(request).negate()).toList(), "--offline --force");
        resources.node().member().forgetOffline(node(request));
        return answer(lost);
    }

    private static Predicate<AtRiskQueue> accepted(ControlRequest request) {
        return switch (request.query().getOrDefault("lose", "nothing")) {
            case "nothing" -> each -> false;
            case "unmirrored" -> each -> each.kind() == AtRiskQueue.Kind.UNMIRRORED;
            case "anything" -> each -> true;
            default -> throw ControlApiException.badRequest("'lose' must be nothing, unmirrored or anything");
        };
    }

    private static void refuseIfAny(NodeName node, List<AtRiskQueue> copies, String options) {
        if (!copies.isEmpty()) {
            throw ControlApiException.badRequest(node
                    + " is not forgotten, because confirmed messages could go missing from "
                    + copies.stream().limit(NAMED_MAX).map(AtRiskQueue::queue).toList()
                    + (copies.size() > NAMED_MAX ? " and " + (copies.size() - NAMED_MAX) + " more" : "")
                    + ". Start the nodes that are down and use reset, which saves the messages, or give them up with 'leveretctl forget_cluster_node "
                    + options + " "
                    + node + "'");
        }
    }

    private static HandlerResponse answer(List<AtRiskQueue> copies) {
        return HandlerResponse.of(Map.of(
                "only_copies",
                copies.stream()
                        .map(each -> Map.of(
                                "vhost",
                                each.queue().vhost().value(),
                                "name",
                                each.queue().value(),
                                "kind",
                                each.kind().name().toLowerCase(Locale.ROOT)))
                        .toList()));
    }
}
