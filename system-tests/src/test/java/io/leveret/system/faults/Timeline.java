package io.leveret.system.faults;

import io.leveret.system.workload.History;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * How many publishes a broker confirmed in each half second of a {@link Round}, and what was done to it. The first of
 * that was at second 0.
 *
 * @param confirms the first one is that of second {@link #BEGIN}
 */
record Timeline(String title, int[] confirms, List<Mark> marks) {
    /** Something that was done, or seen. */
    record Mark(double second, String text) {}

    private static final int BEGIN = -3;
    private static final double STRETCH = 0.5;

    private static final int LEFT = 40;
    private static final int PLOT_WIDTH = 810;
    private static final int PLOT_HEIGHT = 90;
    private static final int LINE = 14;
    /** Confirms in a half second that reach the top of the plot, as a share of those before the fault. */
    private static final double TOP = 1.25;

    private static final double LETTER_WIDTH = 6.2;

    static Timeline of(String title, History history, List<Scene.Event> events, long end) {
        long fault = events.get(0).at();
        long begin = fault + TimeUnit.SECONDS.toNanos(BEGIN);
        int[] confirms = history.confirms(begin, end, (long) (STRETCH * TimeUnit.SECONDS.toNanos(1)));
        List<Mark> marks = events.stream()
                .filter(each -> each.at() < end)
                .map(each -> new Mark((each.at() - fault) / 1e9, each.text()))
                .toList();
        return new Timeline(title, confirms, marks);
    }

    /** Draws the timelines one above the other, with one scale for all, as SVG. */
    static String picture(List<Timeline> timelines) {
        int stretches =
                timelines.stream().mapToInt(each -> each.confirms.length).max().orElse(1);
        double scale = PLOT_WIDTH / (stretches * STRETCH);
        int usual = timelines.stream().mapToInt(Timeline::usual).max().orElse(1);
        StringBuilder panels = new StringBuilder();
        int top = -LINE / 2;
        for (Timeline each : timelines) {
            top = each.draw(panels, top, scale, usual);
        }
        int width = LEFT + PLOT_WIDTH + LINE;
        return """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d"
                     font-family="sans-serif" font-size="11">
                <rect width="100%%" height="100%%" fill="#fff"/>
                %s</svg>
                """.formatted(width, top + LINE, width, panels);
    }

    /** Confirms in a half second before the fault. */
    private int usual() {
        double average =
                Arrays.stream(confirms, 0, (int) (-BEGIN / STRETCH)).average().orElse(1);
        return (int) Math.max(1, average);
    }

    /** Returns where the panel ends. */
    private int draw(StringBuilder svg, int top, double scale, int usual) {
        int titleLine = top + 2 * LINE;
        add(svg, "<text x='%d' y='%d' font-size='14' font-weight='bold'>%s</text>", LEFT, titleLine, title);
        int plot = drawMarks(svg, titleLine + LINE, scale);
        drawConfirms(svg, plot, scale, usual);
        int axis = plot + PLOT_HEIGHT;
        double end = BEGIN + confirms.length * STRETCH;
        double level = axis - PLOT_HEIGHT / TOP;
        add(svg, "<path d='M%d %.1fH%.1f' stroke='#444' stroke-opacity='0.3'/>", LEFT, level, x(end, scale));
        add(svg, "<text x='%d' y='%.1f' fill='#444' text-anchor='end'>%d</text>", LEFT - 4, level + 4, usual);
        add(svg, "<path d='M%.1f %dH%.1f' stroke='#444'/>", x(BEGIN, scale), axis, x(end, scale));
        for (int second = 0; second < end; second += 10) {
            double x = x(second, scale);
            add(svg, "<text x='%.1f' y='%d' fill='#444' text-anchor='middle'>%d s</text>", x, axis + LINE, second);
        }
        return axis + LINE;
    }

    /** Writes each text into the first line that has room for it. Returns where the plot begins. */
    private int drawMarks(StringBuilder svg, int top, double scale) {
        List<Double> ends = new ArrayList<>();
        double[] starts = new double[marks.size()];
        int[] lines = new int[marks.size()];
        for (int i = 0; i < lines.length; i++) {
            double width = LETTER_WIDTH * marks.get(i).text().length();
            starts[i] = Math.min(x(marks.get(i).second(), scale) + 3, LEFT + PLOT_WIDTH - width);
            while (lines[i] < ends.size() && ends.get(lines[i]) > starts[i]) {
                lines[i]++;
            }
            if (lines[i] == ends.size()) {
                ends.add(0.0);
            }
            ends.set(lines[i], starts[i] + width + 8);
        }
        int plot = top + ends.size() * LINE + 4;
        for (int i = 0; i < lines.length; i++) {
            double x = x(marks.get(i).second(), scale);
            int y = top + lines[i] * LINE;
            add(svg, "<path d='M%.1f %dV%d' stroke='#888' stroke-dasharray='3 2'/>", x, y + 3, plot + PLOT_HEIGHT);
            String text = marks.get(i).text().replace("&", "&amp;").replace("<", "&lt;");
            add(svg, "<text x='%.1f' y='%d' fill='#444'>%s</text>", starts[i], y, text);
        }
        return plot;
    }

    /** A time without any confirm is red. What comes at once after it may be higher than the plot, and is cut. */
    private void drawConfirms(StringBuilder svg, int plot, double scale, int usual) {
        int next;
        for (int i = 0; i < confirms.length; i = next) {
            next = i + 1;
            while (confirms[i] == 0 && next < confirms.length && confirms[next] == 0) {
                next++;
            }
            double height = confirms[i] == 0 ? PLOT_HEIGHT : Math.min(1, confirms[i] / (TOP * usual)) * PLOT_HEIGHT;
            add(
                    svg,
                    "<rect x='%.1f' y='%.1f' width='%.1f' height='%.1f' fill='%s'/>",
                    x(BEGIN + i * STRETCH, scale),
                    plot + PLOT_HEIGHT - height,
                    (next - i) * STRETCH * scale - 0.5,
                    height,
                    confirms[i] == 0 ? "#f6c9c4" : "#2f7ab0");
        }
    }

    private static double x(double second, double scale) {
        return LEFT + (second - BEGIN) * scale;
    }

    private static void add(StringBuilder svg, String element, Object... values) {
        svg.append(String.format(Locale.ROOT, element, values)).append('\n');
    }
}
