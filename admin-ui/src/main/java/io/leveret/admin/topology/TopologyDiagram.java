package io.leveret.admin.topology;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A topology as the shapes of an SVG, in pixels. Pure. */
public final class TopologyDiagram {
    private static final int BOX_WIDTH = 204;
    private static final int CURVE_WIDTH = 44;
    private static final int LABEL_WIDTH = 126;
    private static final int MARGIN = 16;

    /** An edge that runs backwards ends this far below those that leave the box. */
    private static final int RETURN_OFFSET = 12;

    /** What fits into a box and on an edge, in the monospaced font of the sheet. */
    private static final int NAME_CELLS = 25;

    private static final int LABEL_CELLS = 17;

    /** From here on most characters take two cells. */
    private static final int FIRST_WIDE = 0x2E80;

    /** An exchange, a queue, or the number of those that are left out. */
    public record Caption(
            String css, String name, String note, @Nullable String link) {
        public String shortName() {
            return cut(name, NAME_CELLS);
        }

        public int radius() {
            return css.startsWith("exchange") ? 18 : 2;
        }
    }

    /** A caption at its place. */
    public record Box(Caption caption, int x, int y, int width, int height) {
        /** The transformation that puts text into the middle. */
        public String centre() {
            return "translate(" + (x + width / 2) + " " + (y + height / 2) + ")";
        }
    }

    /** An edge. Its label ends at the given point. */
    public record Line(String css, String path, String label, int x, int y) {
        public String shortLabel() {
            return cut(label, LABEL_CELLS);
        }
    }

    /** An edge in the table that says the same as the picture, with whole names. */
    public record Row(VertexLabel from, VertexLabel to, String reason, String keys) {}

    private record Stroke(LayeredLayout.Arc arc, String css, String label) {}

    private final List<Caption> captions = new ArrayList<>();
    private final List<Stroke> strokes = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();
    private final LayeredLayout layout;

    /** @param isAroundOne whether the user has chosen the only start */
    TopologyDiagram(String vhost, Topology topology, boolean isAroundOne) {
        List<VertexLabel> places = topology.vertices().stream()
                .map(vertex -> new VertexLabel(vhost, vertex))
                .toList();
        for (VertexLabel place : places) {
            boolean isChosen = isAroundOne && place.vertex().isStart();
            String state = place.isMissing() ? " missing" : isChosen ? " chosen" : "";
            captions.add(new Caption(
                    place.kind() + state, place.name(), place.what(), isChosen ? place.link() : place.pictureLink()));
        }
        topology.edges().forEach(edge -> addEdge(edge, places));
        for (int i = 0; i < places.size(); i++) {
            addLeftOut(i, places.get(i));
        }
        layout = new LayeredLayout(
                captions.size(), strokes.stream().map(Stroke::arc).toList());
    }

    private void addEdge(Topology.Edge edge, List<VertexLabel> places) {
        int more = edge.count() - edge.keys().size();
        String keys = String.join(", ", edge.keys()) + (more > 0 ? " and " + Formats.number(more) + " more" : "");
        String reason = switch (edge.reason()) {
            case BINDING -> Formats.count(edge.count(), "binding");
            case ALTERNATE -> "alternate";
            case DEAD_LETTER -> "dead letters";
        };
        VertexLabel end = places.get(edge.to());
        rows.add(new Row(places.get(edge.from()), end, reason, keys));
        int to = edge.from() == edge.to() ? add(new Caption("more", end.name(), "itself again", null)) : edge.to();
        boolean showsKeys =
                edge.reason() == Topology.Reason.BINDING && (edge.count() == 1 || keys.length() <= LABEL_CELLS);
        String css = edge.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        strokes.add(new Stroke(new LayeredLayout.Arc(edge.from(), to), css, showsKeys ? keys : reason));
    }

    private void addLeftOut(int index, VertexLabel place) {
        String link = captions.get(index).link();
        if (place.vertex().moreSources() > 0) {
            int more = add(
                    new Caption("more", Formats.count(place.vertex().moreSources(), "more source"), "not drawn", link));
            strokes.add(new Stroke(new LayeredLayout.Arc(more, index), "binding", ""));
        }
        if (place.vertex().moreDestinations() > 0) {
            int more = add(new Caption(
                    "more", Formats.count(place.vertex().moreDestinations(), "more destination"), "not drawn", link));
            strokes.add(new Stroke(new LayeredLayout.Arc(index, more), "binding", ""));
        }
    }

    private int add(Caption caption) {
        captions.add(caption);
        return captions.size() - 1;
    }

    public int width() {
        return left(layout.columns() - 1) + BOX_WIDTH + MARGIN;
    }

    public int height() {
        return layout.height() + MARGIN;
    }

    public List<Row> rows() {
        return rows;
    }

    /** Column by column, which is the order for the keyboard. */
    public List<Box> boxes() {
        List<Box> boxes = new ArrayList<>();
        for (int i = 0; i < captions.size(); i++) {
            LayeredLayout.Slot slot = layout.vertex(i);
            boxes.add(new Box(captions.get(i), left(slot.column()), slot.top(), BOX_WIDTH, slot.height()));
        }
        boxes.sort(Comparator.comparingInt(Box::x).thenComparingInt(Box::y));
        return boxes;
    }

    public List<Line> lines() {
        return layout.tracks().stream().map(this::line).toList();
    }

    private Line line(LayeredLayout.Track track) {
        List<LayeredLayout.Slot> slots = track.slots();
        int y = slots.get(0).middle() + (track.isBackwards() ? RETURN_OFFSET : 0);
        StringBuilder path = new StringBuilder("M" + (left(slots.get(0).column()) + BOX_WIDTH) + " " + y);
        for (int i = 1; i < slots.size(); i++) {
            boolean isLast = i == slots.size() - 1;
            int fall = (isLast ? track.lastY() : slots.get(i).middle()) - y;
            path.append(String.format(
                    Locale.ROOT,
                    "c%d 0 0 %d %d %dh%d",
                    CURVE_WIDTH,
                    fall,
                    CURVE_WIDTH,
                    fall,
                    LABEL_WIDTH + (isLast ? 0 : BOX_WIDTH)));
            y += fall;
        }
        Stroke stroke = strokes.get(track.index());
        return new Line(
                stroke.css() + (track.isBackwards() ? " back" : " forth"),
                path.toString(),
                stroke.label(),
                left(track.last().column()),
                y);
    }

    private static int left(int column) {
        return MARGIN + column * (BOX_WIDTH + CURVE_WIDTH + LABEL_WIDTH);
    }

    /** Cuts the middle out, because long names mostly differ at one of their ends. */
    static String cut(String text, int cells) {
        int[] points = text.codePoints().toArray();
        int room = Arrays.stream(points).anyMatch(point -> point >= FIRST_WIDE) ? cells / 2 : cells;
        int half = (room - 1) / 2;
        return points.length <= room
                ? text
                : new String(points, 0, half) + "…" + new String(points, points.length - half, half);
    }
}
