package io.leveret.node.control.view;

import io.leveret.model.control.Topology;
import io.leveret.model.control.Topology.Reason;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.node.control.view.RoutingGraph.Hop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Walks a {@link RoutingGraph} breadth-first to collect the vertices and edges of one diagram, and counts those it
 * omits. Collects at most {@link #MAX_EDGES} edges per direction. Deterministic. Not thread-safe.
 */
public final class TopologyWalk {
    private static final int MAX_EDGES = 100;
    private static final int MAX_NEIGHBOURS = 6;
    private static final int MAX_ROOT_NEIGHBOURS = 30;
    private static final int MAX_KEYS = 5;

    private final RoutingGraph graph;
    private final List<Destination> roots;
    private final List<Destination> vertices;
    private final Map<EdgeKey, List<Hop>> hopsByEdge = new LinkedHashMap<>();
    private final Map<Destination, Integer> inDegrees = new HashMap<>();
    private final Map<Destination, Integer> outDegrees = new HashMap<>();

    public TopologyWalk(RoutingGraph graph, List<Destination> roots) {
        this.graph = graph;
        this.roots = roots;
        this.vertices = new ArrayList<>(roots);
    }

    /** Identifies an edge of the diagram. Routes of the same kind between the same two vertices share one edge. */
    private record EdgeKey(Destination from, Destination to, Reason reason) {}

    /** Adds the exchanges and queues that receive messages from the starting vertices. */
    public void walkDownstream() {
        walk(graph::outgoing, EdgeKey::to, outDegrees);
    }

    /** Adds the exchanges and queues that route messages to the starting vertices. */
    public void walkUpstream() {
        walk(graph::incoming, EdgeKey::from, inDegrees);
    }

    private void walk(
            Function<Destination, List<Hop>> hopLookup,
            Function<EdgeKey, Destination> farEnd,
            Map<Destination, Integer> degrees) {
        int maxEdges = hopsByEdge.size() + MAX_EDGES;
        Deque<Destination> frontier = new ArrayDeque<>(roots);
        while (!frontier.isEmpty()) {
            Destination vertex = frontier.remove();
            if (degrees.containsKey(vertex)) {
                continue;
            }
            Map<EdgeKey, List<Hop>> candidates = hopLookup.apply(vertex).stream()
                    .collect(Collectors.groupingBy(
                            hop -> new EdgeKey(hop.from(), hop.to(), hop.reason()),
                            LinkedHashMap::new,
                            Collectors.toList()));
            degrees.put(vertex, candidates.size());
            int capacity = Math.min(
                    maxEdges - hopsByEdge.size(), roots.equals(List.of(vertex)) ? MAX_ROOT_NEIGHBOURS : MAX_NEIGHBOURS);
            candidates.entrySet().stream().limit(capacity).forEachOrdered(edge -> {
                hopsByEdge.put(edge.getKey(), edge.getValue());
                Destination next = farEnd.apply(edge.getKey());
                frontier.add(next);
                if (!vertices.contains(next)) {
                    vertices.add(next);
                }
            });
        }
    }

    public List<Topology.Vertex> vertices() {
        return vertices.stream()
                .map(vertex -> new Topology.Vertex(
                        vertex.name(),
                        vertex.kind() == Kind.QUEUE,
                        graph.type(vertex),
                        roots.contains(vertex),
                        countOmitted(vertex, inDegrees, EdgeKey::to),
                        countOmitted(vertex, outDegrees, EdgeKey::from)))
                .toList();
    }

    private int countOmitted(
            Destination vertex, Map<Destination, Integer> degrees, Function<EdgeKey, Destination> nearEnd) {
        int included = (int)
                hopsByEdge.keySet().stream().map(nearEnd).filter(vertex::equals).count();
        return degrees.getOrDefault(vertex, included) - included;
    }

    public List<Topology.Edge> edges() {
        List<Topology.Edge> edges = new ArrayList<>();
        hopsByEdge.forEach((edge, hops) -> edges.add(new Topology.Edge(
                vertices.indexOf(edge.from()),
                vertices.indexOf(edge.to()),
                edge.reason(),
                hops.stream().limit(MAX_KEYS).map(Hop::label).toList(),
                hops.size())));
        return edges;
    }
}
