package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.ProcessOperations;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ConditionalRemoval;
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

/** Routes that remove a down node from the cluster. The caller must explicitly accept any message loss. */
public final class ForgetResource {
    private static final Logger LOG = LoggerFactory.getLogger(ForgetResource.class);
    private static final int MAX_LISTED_QUEUES = 5;

    private final ResourceContext resources;

    public ForgetResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(
                        NodeOperations.ONLY_COPIES,
                        request -> toResponse(AtRiskQueue.of(requireMember(request), nodeName(request))))
                .add(NodeOperations.FORGET, this::forgetNode)
                .add(
                        ProcessOperations.ONLY_COPIES,
                        request -> NodeResource.mapErrors(() -> toResponse(storedAtRisk(request))))
                .add(ProcessOperations.FORGET, request -> NodeResource.mapErrors(() -> forgetOffline(request)));
    }

    private static NodeName nodeName(ControlRequest request) {
        return new NodeName(request.pathParam("name"));
    }

    private ClusterImage requireMember(ControlRequest request) {
        ClusterImage image = Await.result(resources.requireWritable().clusterUpToDate());
        if (!image.isMember(nodeName(request))) {
            throw ControlApiException.notFound();
        }
        return image;
    }

    private HandlerResponse forgetNode(ControlRequest request) {
        NodeName node = nodeName(request);
        ClusterImage image = requireMember(request);
        if (image.isLive(node)) {
            throw ControlApiException.badRequest("the node is running");
        }
        List<AtRiskQueue> atRisk = AtRiskQueue.of(image, node);
        rejectIfDataLoss(
                node, atRisk.stream().filter(acceptedLosses(request).negate()).toList(), "--force");
        MetadataStore store = resources.requireWritable();
        boolean isForced = "anything".equals(request.query().get("lose"));
        if (!isForced && image.isEnabled(Feature.NODE_CLEANUP)) {
            Await.outcome(store.propose(ConditionalRemoval.command(image, node)));
        } else {
            forgetUnconditionally(store, image, node);
        }
        LOG.warn("node {} was removed from the cluster (forget_cluster_node)", node);
        atRisk.forEach(queue -> LOG.warn("queue {} has lost the messages that only node {} had", queue.queue(), node));
        // Wait until the node has left the Raft quorum, because the operator may stop another node right away.
        Await.result(store.whenVoterRemoved(node));
        return toResponse(atRisk);
    }

    private static void forgetUnconditionally(MetadataStore store, ClusterImage image, NodeName node) {
        if (image.node(node) == null) {
            // The node never came up, but only known nodes can be removed. Add it as a witness, which gets no queues.
            Await.outcome(
                    store.propose(new ClusterCommand.NodeUp(node, 0, new UUID(0, 0), NodeRole.WITNESS, Set.of())));
            Await.result(store.propose(new ClusterCommand.NodeDown(node, 0)));
        }
        Await.outcome(store.propose(new ClusterCommand.ForgetNode(node)));
    }

    private List<AtRiskQueue> storedAtRisk(ControlRequest request) {
        ClusterImage image = resources.node().memberControl().storedMetadata();
        if (image.node(nodeName(request)) == null) {
            throw ControlApiException.notFound();
        }
        return AtRiskQueue.ofStored(image, nodeName(request));
    }

    /** Removes a node without a majority, while the local broker is stopped. Takes effect at its next start. */
    private HandlerResponse forgetOffline(ControlRequest request) {
        List<AtRiskQueue> atRisk = storedAtRisk(request);
        rejectIfDataLoss(
                nodeName(request),
                atRisk.stream().filter(acceptedLosses(request).negate()).toList(),
                "--offline --force");
        resources.node().memberControl().forgetOffline(nodeName(request));
        return toResponse(atRisk);
    }

    private static Predicate<AtRiskQueue> acceptedLosses(ControlRequest request) {
        return switch (request.query().getOrDefault("lose", "nothing")) {
            case "nothing" -> queue -> false;
            case "unmirrored" -> queue -> queue.kind() == AtRiskQueue.Kind.UNMIRRORED;
            case "anything" -> queue -> true;
            default -> throw ControlApiException.badRequest("'lose' must be nothing, unmirrored or anything");
        };
    }

    private static void rejectIfDataLoss(NodeName node, List<AtRiskQueue> atRisk, String options) {
        if (!atRisk.isEmpty()) {
            throw ControlApiException.badRequest(node
                    + " is not forgotten, because confirmed messages could go missing from "
                    + atRisk.stream()
                            .limit(MAX_LISTED_QUEUES)
                            .map(AtRiskQueue::queue)
                            .toList()
                    + (atRisk.size() > MAX_LISTED_QUEUES ? " and " + (atRisk.size() - MAX_LISTED_QUEUES) + " more" : "")
                    + ". Start the nodes that are down and use reset, which saves the messages, or give them up with 'leveretctl forget_cluster_node "
                    + options + " "
                    + node + "'");
        }
    }

    private static HandlerResponse toResponse(List<AtRiskQueue> atRisk) {
        return HandlerResponse.ok(Map.of(
                "only_copies",
                atRisk.stream()
                        .map(queue -> Map.of(
                                "vhost",
                                queue.queue().vhost().value(),
                                "name",
                                queue.queue().value(),
                                "kind",
                                queue.kind().name().toLowerCase(Locale.ROOT)))
                        .toList()));
    }
}
