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
 * Collects as much of a {@link RoutingGraph} as one picture can show, the nearest first, and counts what it leaves
 * out. Pure; one thread. Bound: {@link #EDGES_MAX} for each direction.
 */
public final class TopologyWalk {
    private static final int EDGES_MAX = 100;
    private static final int NEIGHBOURS_MAX = 6;
    private static final int NEIGHBOURS_OF_ONLY_START_MAX = 30;
    private static final int KEYS_MAX = 5;

    private final RoutingGraph graph;
    private final List<Destination> starts;
    private final List<Destination> places;
    private final Map<EdgeKey, List<Hop>> steps = new LinkedHashMap<>();
    private final Map<Destination, Integer> sources = new HashMap<>();
    private final Map<Destination, Integer> destinations = new HashMap<>();

    public TopologyWalk(RoutingGraph graph, List<Destination> starts) {
        this.graph = graph;
        this.starts = starts;
        this.places = new ArrayList<>(starts);
    }

    /** Ways that share one edge. */
    private record EdgeKey(Destination from, Destination to, Reason reason) {}

    /** Adds where messages go from the starts. */
    public void downstream() {
        walk(graph::from, EdgeKey::to, destinations);
    }

    /** Adds where the messages of the starts come from. */
    public void upstream() {
        walk(graph::to, EdgeKey::from, sources);
    }

    private void walk(
            Function<Destination, List<Hop>> ways,
            Function<EdgeKey, Destination> farEnd,
            Map<Destination, Integer> degrees) {
        int edgesMax = steps.size() + EDGES_MAX;
        Deque<Destination> open = new ArrayDeque<>(starts);
        while (!open.isEmpty()) {
            Destination place = open.remove();
            if (degrees.containsKey(place)) {
                continue;
            }
            Map<EdgeKey, List<Hop>> found = ways.apply(place).stream()
                    .collect(Collectors.groupingBy(
                            way -> new EdgeKey(way.from(), way.to(), way.reason()),
                            LinkedHashMap::new,
                            Collectors.toList()));
            degrees.put(place, found.size());
            int room = Math.min(
                    edgesMax - steps.size(),
                    starts.equals(List.of(place)) ? NEIGHBOURS_OF_ONLY_START_MAX : NEIGHBOURS_MAX);
            found.entrySet().stream().limit(room).forEachOrdered(step -> {
                steps.put(step.getKey(), step.getValue());
                Destination next = farEnd.apply(step.getKey());
                open.add(next);
                if (!places.contains(next)) {
                    places.add(next);
                }
            });
        }
    }

    public List<Topology.Vertex> vertices() {
        return places.stream()
                .map(place -> new Topology.Vertex(
                        place.name(),
                        place.kind() == Kind.QUEUE,
                        graph.type(place),
                        starts.contains(place),
                        leftOut(place, sources, EdgeKey::to),
                        leftOut(place, destinations, EdgeKey::from)))
                .toList();
    }

    private int leftOut(Destination place, Map<Destination, Integer> degrees, Function<EdgeKey, Destination> nearEnd) {
        int shown =
                (int) steps.keySet().stream().map(nearEnd).filter(place::equals).count();
        return degrees.getOrDefault(place, shown) - shown;
    }

    public List<Topology.Edge> edges() {
        List<Topology.Edge> edges = new ArrayList<>();
        steps.forEach((step, ways) -> edges.add(new Topology.Edge(
                places.indexOf(step.from()),
                places.indexOf(step.to()),
                step.reason(),
                ways.stream().limit(KEYS_MAX).map(Hop::label).toList(),
                ways.size())));
        return edges;
    }
}
