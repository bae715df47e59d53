package io.leveret.node.control.resource.broker;

import io.leveret.model.VhostName;
import io.leveret.model.control.Topology;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.node.cluster.metadata.ClusterImage;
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

/** The topology of a vhost, for a picture: from its exchanges on, or around the exchanges and queues that are asked for. */
public final class TopologyResource {
    private final ResourceContext resources;

    public TopologyResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "topology/{vhost}", this::topology);
    }

    private HandlerResponse topology(ControlRequest request) {
        VhostName vhost = request.vhost();
        ClusterImage image = resources.imageWith(vhost);
        RoutingGraph graph = new RoutingGraph(image.definitions(), vhost, ClusterView.policies(image, vhost));
        Optional<List<Destination>> asked = asked(request.query(), graph);
        List<Destination> starts = asked.orElseGet(graph::exchangesInUse);
        int page = Math.max(1, Math.min(request.page(), (starts.size() + Topology.STARTS - 1) / Topology.STARTS));
        TopologyWalk walk = new TopologyWalk(
                graph, starts.subList((page - 1) * Topology.STARTS, Math.min(starts.size(), page * Topology.STARTS)));
        walk.downstream();
        if (asked.isPresent()) {
            walk.upstream();
        }
        return HandlerResponse.of(new Topology(walk.vertices(), walk.edges(), starts.size(), page));
    }

    private static Optional<List<Destination>> asked(Map<String, String> query, RoutingGraph graph) {
        return Optional.ofNullable(query.get("queue"))
                .map(RoutingGraph::queue)
                .or(() -> Optional.ofNullable(query.get("exchange")).map(RoutingGraph::exchange))
                .map(one -> graph.type(one) == null ? List.<Destination>of() : List.of(one))
                .or(() -> Optional.ofNullable(query.get("name")).map(graph::containing));
    }
}
