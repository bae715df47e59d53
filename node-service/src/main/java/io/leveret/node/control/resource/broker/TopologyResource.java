package io.leveret.node.control.resource.broker;

import io.leveret.model.VhostName;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.Topology;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.effects.Destinations;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.RoutingGraph;
import io.leveret.node.control.view.TopologyWalk;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves the data for a vhost's routing diagram, and the route of a queue's dead letters. */
public final class TopologyResource {
    private final ResourceContext resources;

    public TopologyResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(ExchangeOperations.TOPOLOGY, this::topology)
                .add(QueueOperations.DEAD_LETTER_ROUTE, this::deadLetterRoute);
    }

    private HandlerResponse deadLetterRoute(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        QueueDefinition queue = image.queue(QueueResource.name(request));
        if (queue == null) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.ok(Destinations.deadLetterRoute(image, queue));
    }

    private HandlerResponse topology(ControlRequest request) {
        VhostName vhost = request.vhost();
        ClusterImage image = resources.requireVhost(vhost);
        RoutingGraph graph = new RoutingGraph(image.definitions(), vhost, ClusterView.policyMatcher(image, vhost));
        Optional<List<Destination>> requested = requestedVertices(request.query(), graph);
        List<Destination> roots = requested.orElseGet(graph::exchangesInUse);
        int page = Math.max(1, Math.min(request.page(), (roots.size() + Topology.STARTS - 1) / Topology.STARTS));
        TopologyWalk walk = new TopologyWalk(
                graph, roots.subList((page - 1) * Topology.STARTS, Math.min(roots.size(), page * Topology.STARTS)));
        walk.walkDownstream();
        if (requested.isPresent()) {
            walk.walkUpstream();
        }
        return HandlerResponse.ok(new Topology(walk.vertices(), walk.edges(), roots.size(), page));
    }

    private static Optional<List<Destination>> requestedVertices(Map<String, String> query, RoutingGraph graph) {
        return Optional.ofNullable(query.get("queue"))
                .map(RoutingGraph::queue)
                .or(() -> Optional.ofNullable(query.get("exchange")).map(RoutingGraph::exchange))
                .map(vertex -> graph.type(vertex) == null ? List.<Destination>of() : List.of(vertex))
                .or(() -> Optional.ofNullable(query.get("name")).map(graph::findByName));
    }
}
