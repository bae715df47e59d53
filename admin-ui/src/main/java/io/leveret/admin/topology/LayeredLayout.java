package io.leveret.admin.topology;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Places the vertices of a small graph in columns, so that edges run from left to right (Sugiyama's method). An edge
 * that closes a cycle runs backwards. An edge gets its own lane in each column that it passes through, so it never
 * crosses a vertex. It also gets a lane at its right end, so that labels do not overlap. Deterministic.
 */
final class LayeredLayout {
    private static final int LANE_HEIGHT = 20;
    private static final int MIN_VERTEX_HEIGHT = 44;
    private static final int GAP = 10;

    /** An edge between two different vertices, which are numbered from 0. */
    record Arc(int from, int to) {}

    /** The space occupied in a column by a vertex, or by an edge that passes through it. */
    static final class Slot {
        private final int minHeight;
        private final List<Slot> left = new ArrayList<>();
        private final List<Slot> right = new ArrayList<>();
        private final List<Track> incoming = new ArrayList<>();
        private int column;
        private int top;

        private Slot(int minHeight) {
            this.minHeight = minHeight;
        }

        int column() {
            return column;
        }

        int top() {
            return top;
        }

        int height() {
            return Math.max(minHeight, incoming.size() * LANE_HEIGHT);
        }

        int middle() {
            return top + height() / 2;
        }
    }

    /** The route of an edge through the layout: the space it occupies in each column, including its two vertices. */
    record Track(int index, List<Slot> slots, boolean isBackwards) {
        Slot last() {
            return slots.get(slots.size() - 1);
        }

        /** Returns the y coordinate at which the edge meets its right vertex. */
        int lastY() {
            List<Track> lanes = last().incoming;
            return last().middle() + (2 * lanes.indexOf(this) + 1 - lanes.size()) * LANE_HEIGHT / 2;
        }

        private int penultimateY() {
            return slots.get(slots.size() - 2).middle();
        }
    }

    private final List<Slot> vertices = new ArrayList<>();
    private final List<Track> tracks = new ArrayList<>();
    private final NavigableMap<Integer, List<Slot>> columns = new TreeMap<>();

    LayeredLayout(int count, List<Arc> arcs) {
        for (int i = 0; i < count; i++) {
            vertices.add(new Slot(MIN_VERTEX_HEIGHT));
        }
        assignColumns(topologicalOrder(count, arcs), arcs);
        vertices.forEach(this::addToColumn);
        arcs.forEach(this::addTrack);
        for (List<Slot> column : columns.values()) {
            column.sort(Comparator.comparingInt(slot -> averageMiddle(slot.left)));
            stack(column, slot -> averageMiddle(slot.left));
        }
        // Move each vertex down to its topmost destination, and then each destination down to its topmost source.
        columns.descendingMap().values().forEach(column -> stack(column, slot -> topmostMiddle(slot.right)));
        columns.values().forEach(column -> stack(column, slot -> Math.max(topmostMiddle(slot.left), slot.middle())));
        vertices.forEach(vertex -> vertex.incoming.sort(Comparator.comparingInt(Track::penultimateY)));
    }

    Slot vertex(int index) {
        return vertices.get(index);
    }

    /** Returns the routes of the edges, in the order in which the edges were passed to the constructor. */
    List<Track> tracks() {
        return tracks;
    }

    int columnCount() {
        return columns.size();
    }

    int height() {
        return columns.values().stream()
                .flatMap(List::stream)
                .mapToInt(slot -> slot.top + slot.height())
                .max()
                .orElse(0);
    }

    /** Sorts the vertices topologically, except within cycles. Starts at vertices without incoming edges. */
    private static List<Integer> topologicalOrder(int count, List<Arc> arcs) {
        Set<Integer> targets = arcs.stream().map(Arc::to).collect(Collectors.toSet());
        Set<Integer> visited = new HashSet<>();
        Deque<Integer> order = new ArrayDeque<>();
        IntStream.range(0, count)
                .boxed()
                .sorted(Comparator.comparing(targets::contains))
                .forEachOrdered(vertex -> visit(vertex, arcs, visited, order));
        return List.copyOf(order);
    }

    private static void visit(int vertex, List<Arc> arcs, Set<Integer> visited, Deque<Integer> order) {
        if (visited.add(vertex)) {
            for (Arc arc : arcs) {
                if (arc.from() == vertex) {
                    visit(arc.to(), arcs, visited, order);
                }
            }
            order.addFirst(vertex);
        }
    }

    private void assignColumns(List<Integer> order, List<Arc> arcs) {
        Set<Integer> placed = new HashSet<>();
        for (int vertex : order) {
            placed.add(vertex);
            for (Arc arc : arcs) {
                if (arc.from() == vertex && !placed.contains(arc.to())) {
                    Slot next = vertex(arc.to());
                    next.column = Math.max(next.column, vertex(vertex).column + 1);
                }
            }
        }
    }

    private void addToColumn(Slot slot) {
        columns.computeIfAbsent(slot.column, key -> new ArrayList<>()).add(slot);
    }

    private void addTrack(Arc arc) {
        boolean isBackwards = vertex(arc.from()).column > vertex(arc.to()).column;
        Slot first = vertex(isBackwards ? arc.to() : arc.from());
        Slot last = vertex(isBackwards ? arc.from() : arc.to());
        List<Slot> slots = new ArrayList<>(List.of(first));
        for (int column = first.column + 1; column < last.column; column++) {
            Slot lane = new Slot(0);
            lane.column = column;
            addToColumn(lane);
            slots.add(lane);
        }
        slots.add(last);
        for (int i = 1; i < slots.size(); i++) {
            slots.get(i - 1).right.add(slots.get(i));
            slots.get(i).left.add(slots.get(i - 1));
        }
        Track track = new Track(tracks.size(), slots, isBackwards);
        last.incoming.add(track);
        tracks.add(track);
    }

    /** Positions a column's slots from top to bottom, each as close to its desired position as fits. */
    private static void stack(List<Slot> column, ToIntFunction<Slot> desiredMiddle) {
        int nextTop = GAP;
        for (Slot slot : column) {
            slot.top = Math.max(nextTop, desiredMiddle.applyAsInt(slot) - slot.height() / 2);
            nextTop = slot.top + slot.height() + GAP;
        }
    }

    private static int averageMiddle(List<Slot> slots) {
        return (int) slots.stream().mapToInt(Slot::middle).average().orElse(0);
    }

    private static int topmostMiddle(List<Slot> slots) {
        return slots.stream().mapToInt(Slot::middle).min().orElse(0);
    }
}
