package io.leveret.ctl.command;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Prints rows with named columns in the requested format. As in rabbitmqctl, there are two styles, which differ only if
 * there are no rows: {@link #printStream} then prints nothing, and {@link #printList} an empty line.
 */
public final class Listing {
    public static final Set<String> FORMATTERS = Set.of("table", "json", "json_stream", "csv", "pretty_table");

    private static final String LINE_DRAWING_ON = "\u001b(0";
    private static final String LINE_DRAWING_OFF = "\u001b(B";

    private final Invocation call;
    private final List<String> columns;
    private final List<List<JsonNode>> rows = new ArrayList<>();
    private boolean includeHeader = true;

    public Listing(Invocation call, List<String> columns) {
        this.call = call;
        this.columns = columns;
    }

    /** Parses the requested columns, given as separate arguments or comma-separated. Rejects unknown columns. */
    public static List<String> requestedColumns(Invocation call, List<String> defaults, Set<String> known) {
        List<String> requested = call.args().stream()
                .flatMap(arg -> List.of(arg.split("[,\\s]+")).stream())
                .filter(column -> !column.isEmpty())
                .distinct()
                .toList();
        List<String> unknown = requested.stream()
                .filter(column -> !known.contains(column))
                .sorted()
                .toList();
        if (!unknown.isEmpty()) {
            throw new UsageException(
                    "Error (argument validation): Info key(s) " + String.join(",", unknown) + " are not supported");
        }
        return requested.isEmpty() ? defaults : requested;
    }

    /** Adds a row whose values are keyed by column name. */
    public void add(Map<String, JsonNode> values) {
        rows.add(columns.stream().map(values::get).toList());
    }

    /** Adds a row for each object, using the fields named after the columns. */
    public Listing addAll(Iterable<JsonNode> objects) {
        objects.forEach(object -> rows.add(columns.stream().map(object::path).toList()));
        return this;
    }

    /** Adds a row with the given columns of an object. The last column is its {@code value}, as sorted JSON. */
    public void addWithJsonValue(JsonNode object) {
        List<JsonNode> row = new ArrayList<>();
        columns.subList(0, columns.size() - 1).forEach(column -> row.add(object.path(column)));
        row.add(ValueFormatter.toNode(ValueFormatter.sortedJson(object.path("value"))));
        rows.add(row);
    }

    public void printStream() {
        print(false);
    }

    public void printList() {
        print(true);
    }

    public void printWithoutHeader() {
        includeHeader = false;
        print(true);
    }

    private void print(boolean isList) {
        List<String> missingNodes = call.client().missingNodes();
        // Provisioning tools parse both streams in quiet mode.
        if (!missingNodes.isEmpty() && !call.has("quiet") && !call.has("silent")) {
            call.warn("the result may be incomplete: no data from " + String.join(", ", missingNodes));
        }
        switch (call.formatter()) {
            case "json" -> printJson(isList);
            case "json_stream" -> rows.forEach(row -> call.printRow(json(row)));
            case "csv" -> printCsv();
            case "pretty_table" -> printPretty();
            default -> printTable(isList);
        }
    }

    private boolean hasHeader() {
        return includeHeader && !call.has("no-table-headers") && !call.has("silent");
    }

    private void printTable(boolean isList) {
        if (rows.isEmpty()) {
            if (isList) {
                call.printRow("");
            }
            return;
        }
        if (hasHeader()) {
            call.printRow(String.join("\t", columns));
        }
        rows.forEach(row -> call.printRow(row.stream()
                .map(ValueFormatter::toPlainText)
                .map(ControlCharacters::escapeCell)
                .collect(Collectors.joining("\t"))));
    }

    private void printCsv() {
        if (rows.isEmpty()) {
            return;
        }
        if (hasHeader()) {
            call.printRow(columns.stream().map(Listing::quote).collect(Collectors.joining(",")));
        }
        rows.forEach(row -> call.printRow(row.stream()
                .map(value -> quote(escapeFormula(ValueFormatter.toPlainText(value))))
                .collect(Collectors.joining(","))));
    }

    /** Prefixes text that a spreadsheet would evaluate as a formula, even in quotes. */
    private static String escapeFormula(String text) {
        boolean isFormula = !text.isEmpty() && "=+-@\t\n".indexOf(text.charAt(0)) >= 0 && !text.matches("-[0-9.]*");
        return isFormula ? "'" + text : text;
    }

    private static String quote(String text) {
        return "\"" + text.replace("\"", "\"\"") + "\"";
    }

    private void printJson(boolean isList) {
        if (rows.isEmpty() && isList) {
            call.printRow("[]");
            return;
        }
        call.printRow("[");
        String separator = "";
        for (List<JsonNode> row : rows) {
            call.printRow(separator + json(row));
            separator = ",";
        }
        call.printRow("]");
    }

    private String json(List<JsonNode> row) {
        List<String> pairs = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            pairs.add(ControlClient.JSON.writeValueAsString(columns.get(i)) + ":" + ValueFormatter.toJson(row.get(i)));
        }
        return "{" + String.join(",", pairs) + "}";
    }

    /** Prints a table with the terminal's line-drawing characters. */
    private void printPretty() {
        if (rows.isEmpty()) {
            return;
        }
        List<List<String>> cells = rows.stream()
                .map(row -> row.stream()
                        .map(Listing::formatCell)
                        .map(ControlCharacters::escapeCell)
                        .toList())
                .toList();
        int[] widths = new int[columns.size()];
        for (int i = 0; i < widths.length; i++) {
            int column = i;
            widths[i] = Math.max(
                    columns.get(i).length(),
                    cells.stream()
                            .mapToInt(row -> displayWidth(row.get(column)))
                            .max()
                            .orElse(0));
        }
        call.out().println(horizontalRule(widths, "l", "w", "k"));
        StringBuilder header = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            header.append(verticalBar())
                    .append(" \u001b[1m")
                    .append(columns.get(i))
                    .append("\u001b[0m");
            header.append(" ".repeat(widths[i] - columns.get(i).length() + 1));
        }
        call.out().println(header + verticalBar());
        for (List<String> row : cells) {
            call.out().println(horizontalRule(widths, "t", "n", "u"));
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(verticalBar()).append(' ').append(row.get(i));
                line.append(" ".repeat(widths[i] - displayWidth(row.get(i)) + 1));
            }
            call.out().println(line + verticalBar());
        }
        call.out().println(horizontalRule(widths, "m", "v", "j"));
    }

    /** Returns the display width: two cells for East Asian characters and emoji, and none for combining marks. */
    private static int displayWidth(String text) {
        return text.codePoints()
                .map(cp -> Character.getType(cp) == Character.NON_SPACING_MARK ? 0 : isWide(cp) ? 2 : 1)
                .sum();
    }

    private static boolean isWide(int codePoint) {
        return (codePoint >= 0x2E80 && codePoint <= 0xA4CF)
                || (codePoint >= 0xAC00 && codePoint <= 0xD7A3)
                || (codePoint >= 0xFF01 && codePoint <= 0xFF60)
                || (codePoint >= 0x1F300 && codePoint <= 0x1FAFF)
                || Character.isIdeographic(codePoint);
    }

    /** Formats a cell of the pretty table. Lists are comma-separated, without brackets. */
    private static String formatCell(JsonNode value) {
        return value != null && value.isArray()
                ? value.values().stream().map(ValueFormatter::toPlainText).collect(Collectors.joining(", "))
                : ValueFormatter.toPlainText(value);
    }

    private static String verticalBar() {
        return LINE_DRAWING_ON + "x" + LINE_DRAWING_OFF;
    }

    private static String horizontalRule(int[] widths, String left, String cross, String right) {
        StringBuilder line = new StringBuilder(LINE_DRAWING_ON).append(left);
        for (int i = 0; i < widths.length; i++) {
            line.append("q".repeat(widths[i] + 2)).append(i < widths.length - 1 ? cross : right);
        }
        return line.append(LINE_DRAWING_OFF).toString();
    }
}
