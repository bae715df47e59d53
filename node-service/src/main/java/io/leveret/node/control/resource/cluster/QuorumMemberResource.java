package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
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
import java.util.Comparator;
import java.util.Map;
import java.util.function.Supplier;

/** Adds and removes the members of a quorum queue. Responds with 409 if the queue's state does not allow the change. */
public final class QuorumMemberResource {
    private static final long POLL_MILLIS = 20;
    private static final int MAX_POLLS = 500;

    private final ResourceContext resources;
    private final Supplier<PlacementControl> planner;

    public QuorumMemberResource(ResourceContext resources, Supplier<PlacementControl> planner) {
        this.resources = resources;
        this.planner = planner;
    }

    public void addTo(Routes routes) {
        routes.add(QueueOperations.ADD_MEMBER, request -> change(request, true))
                .add(QueueOperations.DELETE_MEMBER, request -> change(request, false));
    }

    private HandlerResponse change(ControlRequest request, boolean isAdded) {
        QueueName name = QueueResource.name(request);
        MetadataStore store = resources.requireWritable();
        resources.requireFeature(Feature.QUORUM_MEMBERS);
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        QueuePlacement queue = forwarder.requireQueue(name);
        NodeName node = forwarder.requireNode(request.pathParam("node"));
        QueueDefinition definition = forwarder.image().definitions().queue(name);
        if (!isAdded
                && queue.isLedBy(node)
                && definition != null
                && definition.type().replicatesByMajority()) {
            handOver(store, forwarder.image(), queue);
        }
        Outcome outcome =
                Await.result(store.propose(new ClusterCommand.ChangeMember(queue.incarnation(), node, isAdded)));
        if (outcome.isRefused()) {
            throw new ControlApiException(
                    409, "conflict", outcome.requireRefusal().reason());
        }
        QueuePlacement updated = store.cluster().placement(queue.incarnation());
        return HandlerResponse.ok(
                Map.of("size", updated == null ? 0 : updated.replicas().size()));
    }

    /** Moves the leader to the in-sync member that leads the fewest queues, if any, and awaits its takeover. */
    private void handOver(MetadataStore store, ClusterImage image, QueuePlacement queue) {
        queue.inSync().stream()
                .filter(node -> !queue.isLedBy(node) && !image.isDraining(node))
                .min(Comparator.comparingInt(node -> image.load(node).leaders()))
                .ifPresent(target -> Await.result(planner.get().moveLeader(queue.queue(), target)));
        for (int i = 0; i < MAX_POLLS && isTakingOver(store, queue); i++) {
            Await.sleepMillis(POLL_MILLIS);
        }
    }

    private static boolean isTakingOver(MetadataStore store, QueuePlacement queue) {
        QueuePlacement current = store.cluster().placement(queue.incarnation());
        return current != null && !current.isOpened();
    }
}
