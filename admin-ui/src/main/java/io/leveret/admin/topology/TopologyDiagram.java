package io.leveret.admin.topology;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.Topology;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts a graph of exchanges, bindings and queues to SVG shapes with pixel coordinates. Deterministic. */
public final class TopologyDiagram {
    private static final int BOX_WIDTH = 204;
    private static final int CURVE_WIDTH = 44;
    private static final int LABEL_WIDTH = 126;
    private static final int MARGIN = 16;

    /** Vertical offset of a backward edge from the edges that leave the same box. */
    private static final int BACK_EDGE_OFFSET = 12;

    /** Maximum width of a name in a box, and of an edge label, in monospaced characters. */
    private static final int NAME_CELLS = 25;

    private static final int LABEL_CELLS = 17;

    /** Most code points from this one upwards (CJK and emoji) are twice as wide as Latin letters. */
    private static final int FIRST_WIDE_CODE_POINT = 0x2E80;

    /** The text of a box: an exchange, a queue, or a count of omitted vertices. */
    public record Caption(
            String css, String name, String note, @Nullable String link) {
        public String shortName() {
            return abbreviate(name, NAME_CELLS);
        }

        public int radius() {
            return css.startsWith("exchange") ? 18 : 2;
        }
    }

    /** A caption with its position and size. */
    public record Box(Caption caption, int x, int y, int width, int height) {
        /** Returns the SVG transform that centres text in the box. */
        public String centre() {
            return "translate(" + (x + width / 2) + " " + (y + height / 2) + ")";
        }
    }

    /** An edge, drawn as an SVG path. Its label is right-aligned at {@code x} and {@code y}. */
    public record Line(String css, String path, String label, int x, int y) {
        public String shortLabel() {
            return abbreviate(label, LABEL_CELLS);
        }
    }

    /** A row of the table that lists the diagram's edges with unabbreviated names. */
    public record Row(VertexLabel from, VertexLabel to, String reason, String keys) {}

    private record Stroke(LayeredLayout.Arc arc, String css, String label) {}

    private final List<Caption> captions = new ArrayList<>();
    private final List<Stroke> strokes = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();
    private final LayeredLayout layout;

    /** Lays out the diagram. {@code isFocused} means that it is centred on an exchange or queue the user chose. */
    TopologyDiagram(String vhost, Topology topology, boolean isFocused) {
        List<VertexLabel> labels = topology.vertices().stream()
                .map(vertex -> new VertexLabel(vhost, vertex))
                .toList();
        for (VertexLabel label : labels) {
            boolean isSelected = isFocused && label.vertex().isStart();
            String state = label.isMissing() ? " missing" : isSelected ? " chosen" : "";
            captions.add(new Caption(
                    label.kind() + state, label.name(), label.what(), isSelected ? label.link() : label.diagramLink()));
        }
        topology.edges().forEach(edge -> addEdge(edge, labels));
        for (int i = 0; i < labels.size(); i++) {
            addPlaceholders(i, labels.get(i));
        }
        layout = new LayeredLayout(
                captions.size(), strokes.stream().map(Stroke::arc).toList());
    }

    private void addEdge(Topology.Edge edge, List<VertexLabel> labels) {
        int omitted = edge.count() - edge.keys().size();
        String keys = String.join(", ", edge.keys()) + (omitted > 0 ? " and " + Formats.number(omitted) + " more" : "");
        String reason = switch (edge.reason()) {
            case BINDING -> Formats.count(edge.count(), "binding");
            case ALTERNATE -> "alternate";
            case DEAD_LETTER -> "dead letters";
        };
        VertexLabel target = labels.get(edge.to());
        rows.add(new Row(labels.get(edge.from()), target, reason, keys));
        int to = edge.from() == edge.to()
                ? addCaption(new Caption("more", target.name(), "itself again", null))
                : edge.to();
        boolean showsKeys =
                edge.reason() == Topology.Reason.BINDING && (edge.count() == 1 || keys.length() <= LABEL_CELLS);
        String css = edge.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        strokes.add(new Stroke(new LayeredLayout.Arc(edge.from(), to), css, showsKeys ? keys : reason));
    }

    private void addPlaceholders(int index, VertexLabel label) {
        String link = captions.get(index).link();
        if (label.vertex().moreSources() > 0) {
            int placeholder = addCaption(
                    new Caption("more", Formats.count(label.vertex().moreSources(), "more source"), "not drawn", link));
            strokes.add(new Stroke(new LayeredLayout.Arc(placeholder, index), "binding", ""));
        }
        if (label.vertex().moreDestinations() > 0) {
            int placeholder = addCaption(new Caption(
                    "more", Formats.count(label.vertex().moreDestinations(), "more destination"), "not drawn", link));
            strokes.add(new Stroke(new LayeredLayout.Arc(index, placeholder), "binding", ""));
        }
    }

    private int addCaption(Caption caption) {
        captions.add(caption);
        return captions.size() - 1;
    }

    public int width() {
        return columnX(layout.columnCount() - 1) + BOX_WIDTH + MARGIN;
    }

    public int height() {
        return layout.height() + MARGIN;
    }

    public List<Row> rows() {
        return rows;
    }

    /** Returns the boxes column by column, which determines the keyboard focus order. */
    public List<Box> boxes() {
        List<Box> boxes = new ArrayList<>();
        for (int i = 0; i < captions.size(); i++) {
            LayeredLayout.Slot slot = layout.vertex(i);
            boxes.add(new Box(captions.get(i), columnX(slot.column()), slot.top(), BOX_WIDTH, slot.height()));
        }
        boxes.sort(Comparator.comparingInt(Box::x).thenComparingInt(Box::y));
        return boxes;
    }

    public List<Line> lines() {
        return layout.tracks().stream().map(this::line).toList();
    }

    private Line line(LayeredLayout.Track track) {
        List<LayeredLayout.Slot> slots = track.slots();
        int y = slots.get(0).middle() + (track.isBackwards() ? BACK_EDGE_OFFSET : 0);
        StringBuilder path = new StringBuilder("M" + (columnX(slots.get(0).column()) + BOX_WIDTH) + " " + y);
        for (int i = 1; i < slots.size(); i++) {
            boolean isLast = i == slots.size() - 1;
            int deltaY = (isLast ? track.lastY() : slots.get(i).middle()) - y;
            path.append(String.format(
                    Locale.ROOT,
                    "c%d 0 0 %d %d %dh%d",
                    CURVE_WIDTH,
                    deltaY,
                    CURVE_WIDTH,
                    deltaY,
                    LABEL_WIDTH + (isLast ? 0 : BOX_WIDTH)));
            y += deltaY;
        }
        Stroke stroke = strokes.get(track.index());
        return new Line(
                stroke.css() + (track.isBackwards() ? " back" : " forth"),
                path.toString(),
                stroke.label(),
                columnX(track.last().column()),
                y);
    }

    private static int columnX(int column) {
        return MARGIN + column * (BOX_WIDTH + CURVE_WIDTH + LABEL_WIDTH);
    }

    /** Elides the middle of the text, because long names usually differ at the start or end. */
    static String abbreviate(String text, int cells) {
        int[] codePoints = text.codePoints().toArray();
        int maxLength = Arrays.stream(codePoints).anyMatch(cp -> cp >= FIRST_WIDE_CODE_POINT) ? cells / 2 : cells;
        int half = (maxLength - 1) / 2;
        return codePoints.length <= maxLength
                ? text
                : new String(codePoints, 0, half) + "…" + new String(codePoints, codePoints.length - half, half);
    }
}
