package io.leveret.admin.web.chart;

import io.leveret.admin.web.text.Formats;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A time-series line chart, drawn as an SVG of 560 by 160 units. Lines differ by colour and dash pattern.
 *
 * @param grid the vertical positions of the horizontal grid lines, from the bottom
 * @param top the value at the highest grid line
 */
public record Chart(
        String id,
        String title,
        List<Line> lines,
        List<String> grid,
        String middle,
        String top,
        Times times,
        List<Mark> marks) {

    /** A line of the chart: its points, split into segments at gaps in time, and its latest value with the unit. */
    public record Line(String name, String css, List<String> segments, String now) {}

    /** Something that happened at a point in time, such as a change of the leader. */
    public record Event(String name, Instant time) {}

    /** A vertical line for an event. {@code text} has the event's name and time. */
    public record Mark(String x, String text) {}

    /** The labels of the time axis. */
    public record Times(String first, String middle, String last) {}

    /** The data for one line, with one value per timestamp. A missing value is NaN. */
    public record Series(String name, List<Double> values, String unit) {}

    /** Values whose unit starts with this prefix are formatted as byte sizes. */
    static final String BYTES = "B";

    private static final double LEFT = 50;
    private static final double RIGHT = 554;
    private static final double TOP = 8;
    private static final double BOTTOM = 140;
    private static final int GRID_LINES = 2;
    private static final int MAX_MARKS = 4;
    private static final double[] AXIS_STEPS = {1, 1.5, 2, 3, 4, 5, 6, 8, 10};
    private static final DateTimeFormatter SECONDS_FORMAT =
            DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter MINUTES_FORMAT =
            DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter DATE_FORMAT =
            DateTimeFormatter.ofPattern("MM-dd HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final long DAY_SECONDS = 86_400;

    /** Charts that span less time than this show seconds in their axis labels, to keep the labels distinct. */
    private static final long SHORT_CHART_SECONDS = 120;

    /** A line has a gap where two samples are further apart than this multiple of the average interval. */
    private static final int GAP_FACTOR = 4;

    /** Builds a chart, which marks the latest events of its period. It is empty with fewer than two timestamps. */
    public static Chart of(String id, String title, List<Instant> instants, List<Series> series, List<Event> events) {
        double max = 0;
        for (Series item : series) {
            for (double value : item.values()) {
                max = value > max ? value : max;
            }
        }
        double top = roundUp(max);
        List<Line> lines = new ArrayList<>();
        for (int i = 0; i < series.size() && instants.size() > 1; i++) {
            lines.add(line(series.get(i), "c" + (i + 1), instants, top));
        }
        List<String> grid = new ArrayList<>();
        for (int i = 0; i <= GRID_LINES; i++) {
            grid.add(formatCoord(BOTTOM - (BOTTOM - TOP) * i / GRID_LINES));
        }
        boolean isCount = series.stream().allMatch(item -> item.unit().isEmpty());
        String middle = isCount && top % 2 != 0 ? "" : formatAxisLabel(top / 2);
        return new Chart(
                id, title, lines, grid, middle, formatAxisLabel(top), times(instants), marks(events, instants));
    }

    private static List<Mark> marks(List<Event> events, List<Instant> instants) {
        if (instants.isEmpty()) {
            return List.of();
        }
        long start = instants.get(0).toEpochMilli();
        long end = instants.get(instants.size() - 1).toEpochMilli();
        List<Mark> marks = events.stream()
                .filter(event -> event.time().toEpochMilli() >= start)
                .sorted(Comparator.comparing(Event::time))
                .map(event -> new Mark(
                        formatCoord(x(Math.min(end, event.time().toEpochMilli()), start, end)),
                        event.name() + " at " + SECONDS_FORMAT.format(event.time())))
                .toList();
        return marks.subList(Math.max(0, marks.size() - MAX_MARKS), marks.size());
    }

    private static double x(long millis, long start, long end) {
        return LEFT + (RIGHT - LEFT) * (millis - start) / Math.max(1, end - start);
    }

    public boolean isEmpty() {
        return lines.isEmpty();
    }

    /** Returns a text summary, such as "Queued messages, now: Ready 5; Unacked 2". */
    public String label() {
        return title + ", now: "
                + String.join(
                        "; ",
                        lines.stream()
                                .map(line -> line.name() + " " + line.now())
                                .toList());
    }

    private static Line line(Series series, String css, List<Instant> instants, double top) {
        long start = instants.get(0).toEpochMilli();
        long end = instants.get(instants.size() - 1).toEpochMilli();
        long averageInterval = Math.max(1, (end - start) / (instants.size() - 1));
        List<String> segments = new ArrayList<>();
        StringBuilder points = new StringBuilder();
        long previousMillis = start;
        for (int i = 0; i < instants.size(); i++) {
            long millis = instants.get(i).toEpochMilli();
            boolean isUnknown = series.values().get(i).isNaN();
            if ((isUnknown || millis - previousMillis > averageInterval * GAP_FACTOR) && points.length() > 0) {
                segments.add(points.toString());
                points.setLength(0);
            }
            if (isUnknown) {
                continue;
            }

            double y = BOTTOM - (BOTTOM - TOP) * series.values().get(i) / top;
            points.append(points.length() == 0 ? "" : " ")
                    .append(formatCoord(x(millis, start, end)))
                    .append(',')
                    .append(formatCoord(y));
            previousMillis = millis;
        }
        segments.add(points.toString());
        double last = series.values().get(series.values().size() - 1);
        return new Line(series.name(), css, segments, formatValue(last, series.unit()));
    }

    private static String formatValue(double value, String unit) {
        if (Double.isNaN(value)) {
            return Formats.UNKNOWN;
        } else if (unit.startsWith(BYTES)) {
            return Formats.bytes(value) + unit.substring(BYTES.length());
        }
        return unit.isEmpty() ? Formats.number(value) : Formats.rate(value) + unit;
    }

    private static Times times(List<Instant> instants) {
        if (instants.isEmpty()) {
            return new Times("", "", "");
        }
        Instant first = instants.get(0);
        Instant last = instants.get(instants.size() - 1);
        long seconds = last.getEpochSecond() - first.getEpochSecond();
        DateTimeFormatter format = seconds > DAY_SECONDS / 2
                ? DATE_FORMAT
                : seconds < SHORT_CHART_SECONDS ? SECONDS_FORMAT : MINUTES_FORMAT;
        return new Times(
                format.format(first), format.format(first.plusSeconds(seconds / 2)), format.format(last) + " UTC");
    }

    /** Rounds up to a round number for the top of the axis. */
    static double roundUp(double max) {
        if (max <= 1) {
            return 1;
        }
        double power = Math.pow(10, Math.floor(Math.log10(max)));
        for (double step : AXIS_STEPS) {
            if (max <= step * power) {
                return step * power;
            }
        }
        return 10 * power;
    }

    private static String formatAxisLabel(double value) {
        if (value >= 1_000_000_000) {
            return formatCompact(value / 1_000_000_000) + " G";
        } else if (value >= 1_000_000) {
            return formatCompact(value / 1_000_000) + " M";
        }
        return value >= 1000 ? formatCompact(value / 1000) + " k" : formatCompact(value);
    }

    private static String formatCompact(double value) {
        return value == Math.rint(value)
                ? String.format(Locale.ROOT, "%.0f", value)
                : String.format(Locale.ROOT, "%.2f", value).replaceAll("0+$", "");
    }

    private static String formatCoord(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }
}
