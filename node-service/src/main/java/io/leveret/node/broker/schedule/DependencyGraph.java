package io.leveret.node.broker.schedule;

import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sorts changes so that none precedes one that it needs. Changes that need each other form a group. If a group is too
 * large, the weakest kind of need within it is given up, until its parts are small enough. Deterministic, and not
 * thread-safe.
 */
final class DependencyGraph {
    /** Why a change should not precede another, from the weakest reason to the strongest. */
    enum Need {
        /** A new exchange drops messages until it has its bindings. Only its first publishers can notice that. */
        BINDINGS,
        /** A new queue, exchange or binding passes messages on to a target. */
        TARGET,
        /** Messages reach an object that is still under its old policy. */
        POLICY,
        /** Never given up, so nodes that have changes must not form a cycle of these. */
        REQUIRED
    }

    /** Changes that stay together. A node without any stands for the set of those that it needs. */
    static final class Node {
        private final int position;
        private final List<DefinitionChange> changes;
        private final List<Edge> edges = new ArrayList<>(2);

        private Node(int position, List<DefinitionChange> changes) {
            this.position = position;
            this.changes = changes;
        }

        void add(Need need, Node target) {
            edges.add(new Edge(need, target));
        }

        private Iterator<Node> targets(Need weakest) {
            return edges.stream()
                    .filter(edge -> edge.need.compareTo(weakest) >= 0)
                    .map(Edge::target)
                    .toList()
                    .iterator();
        }
    }

    private record Edge(Need need, Node target) {}

    private final List<Node> nodes = new ArrayList<>();
    private final List<Layer> layers = new ArrayList<>();
    private final Predicate<List<DefinitionChange>> fits;
    private final Function<List<DefinitionChange>, List<Layer>> splitter;

    /** @param splitter orders the changes of a single node that does not fit */
    DependencyGraph(Predicate<List<DefinitionChange>> fits, Function<List<DefinitionChange>, List<Layer>> splitter) {
        this.fits = fits;
        this.splitter = splitter;
    }

    /** Adds a node. Within a group, changes have the order in which their nodes were added. */
    Node add(List<DefinitionChange> changes) {
        Node node = new Node(nodes.size(), changes);
        nodes.add(node);
        return node;
    }

    /** Returns the sorted changes. Call it once. */
    List<Layer> sort() {
        place(nodes, Need.BINDINGS, 0);
        return layers;
    }

    /** Puts the nodes into the layers from {@code first} on, and returns the index behind the last one that it used. */
    private int place(List<Node> scope, Need weakest, int first) {
        Map<Node, Integer> ends = new HashMap<>();
        int last = first;
        for (List<Node> component : new ComponentFinder(scope, weakest).findAll()) {
            int start = first;
            for (Node node : component) {
                for (Iterator<Node> targets = node.targets(weakest); targets.hasNext(); ) {
                    start = Math.max(start, ends.getOrDefault(targets.next(), first));
                }
            }
            int end = placeComponent(component, weakest, start);
            component.forEach(node -> ends.put(node, end));
            last = Math.max(last, end);
        }
        return last;
    }

    private int placeComponent(List<Node> component, Need weakest, int start) {
        component.sort(Comparator.comparingInt(node -> node.position));
        List<DefinitionChange> group =
                component.stream().flatMap(node -> node.changes.stream()).toList();
        if (group.isEmpty()) {
            return start;
        }
        boolean isTooLarge = group.size() > 1 && !fits.test(group);
        if (isTooLarge && component.size() > 1) {
            return place(component, Need.values()[weakest.ordinal() + 1], start);
        }
        List<Layer> parts = isTooLarge ? splitter.apply(group) : List.of(new Layer(List.of(group)));
        Layer.mergeInto(layers, start, parts);
        return start + parts.size();
    }

    /** Tarjan's algorithm for strongly connected components. Not recursive, because a chain can be of any length. */
    private static final class ComponentFinder {
        private final List<Node> scope;
        private final Need weakest;
        private final Set<Node> unvisited;
        private final Map<Node, Visit> open = new HashMap<>();
        private final List<Node> stack = new ArrayList<>();
        private final Deque<Visit> path = new ArrayDeque<>();
        private final List<List<Node>> components = new ArrayList<>();

        private static final class Visit {
            final int stackIndex;
            final Iterator<Node> targets;
            int lowestReachable;

            Visit(int stackIndex, Iterator<Node> targets) {
                this.stackIndex = stackIndex;
                this.targets = targets;
                this.lowestReachable = stackIndex;
            }
        }

        ComponentFinder(List<Node> scope, Need weakest) {
            this.scope = scope;
            this.weakest = weakest;
            this.unvisited = new HashSet<>(scope);
        }

        /** Returns the components, each after those that it needs. */
        List<List<Node>> findAll() {
            for (Node root : scope) {
                enterIfUnvisited(root);
                while (!path.isEmpty()) {
                    advance(path.getLast());
                }
            }
            return components;
        }

        private void enterIfUnvisited(Node node) {
            if (unvisited.remove(node)) {
                Visit visit = new Visit(stack.size(), node.targets(weakest));
                stack.add(node);
                open.put(node, visit);
                path.addLast(visit);
            }
        }

        private void advance(Visit visit) {
            if (visit.targets.hasNext()) {
                Node target = visit.targets.next();
                Visit earlier = open.get(target);
                if (earlier != null) {
                    visit.lowestReachable = Math.min(visit.lowestReachable, earlier.stackIndex);
                }
                enterIfUnvisited(target);
                return;
            }
            path.removeLast();
            if (visit.lowestReachable < visit.stackIndex) {
                Visit parent = Objects.requireNonNull(path.peekLast());
                parent.lowestReachable = Math.min(parent.lowestReachable, visit.lowestReachable);
            } else {
                List<Node> members = stack.subList(visit.stackIndex, stack.size());
                components.add(new ArrayList<>(members));
                members.forEach(open::remove);
                members.clear();
            }
        }
    }
}
