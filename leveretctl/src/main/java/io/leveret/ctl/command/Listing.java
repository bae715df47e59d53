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
 * Prints rows with named columns in the requested format. There are two kinds, which differ only when they are empty: a
 * stream then prints nothing, and a list prints an empty line.
 */
public final class Listing {
    public static final Set<String> FORMATTERS = Set.of("table", "json", "json_stream", "csv", "pretty_table");

    private static final String TO_LINES = "\u001b(0";
    private static final String TO_LETTERS = "\u001b(B";

    private final Invocation call;
    private final List<String> columns;
    private final List<List<JsonNode>> rows = new ArrayList<>();
    private boolean isHeaderWanted = true;

    public Listing(Invocation call, List<String> columns) {
        this.call = call;
        this.columns = columns;
    }

    /**
     * Reads the requested columns, which may be separate arguments or have commas between them. Refuses unknown
     * columns.
     */
    public static List<String> columns(Invocation call, List<String> byDefault, Set<String> known) {
        List<String> asked = call.arguments().stream()
                .flatMap(argument -> List.of(argument.split("[,\\s]+")).stream())
                .filter(column -> !column.isEmpty())
                .distinct()
                .toList();
        List<String> unknown = asked.stream()
                .filter(column -> !known.contains(column))
                .sorted()
                .toList();
        if (!unknown.isEmpty()) {
            throw new UsageException(
                    "Error (argument validation): Info key(s) " + String.join(",", unknown) + " are not supported");
        }
        return asked.isEmpty() ? byDefault : asked;
    }

    /** Adds a row. The values are given by column. */
    public void add(Map<String, JsonNode> values) {
        rows.add(columns.stream().map(values::get).toList());
    }

    /** Adds a row for each object, whose fields are named like the columns. */
    public Listing addAll(Iterable<JsonNode> objects) {
        objects.forEach(object -> rows.add(columns.stream().map(object::path).toList()));
        return this;
    }

    public void printStream() {
        print(false);
    }

    public void printList() {
        print(true);
    }

    /** Prints a list without a header. */
    public void printWithoutHeader() {
        isHeaderWanted = false;
        print(true);
    }

    private void print(boolean isList) {
        switch (call.formatter()) {
            case "json" -> printJson(isList);
            case "json_stream" -> rows.forEach(row -> call.printRow(json(row)));
            case "csv" -> printCsv();
            case "pretty_table" -> printPretty();
            default -> printTable(isList);
        }
    }

    private boolean hasHeader() {
        return isHeaderWanted && !call.has("no-table-headers") && !call.has("silent");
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
                .map(ValueFormatter::plain)
                .map(ControlCharacters::inCell)
                .collect(Collectors.joining("\t"))));
    }

    private void printCsv() {
        if (rows.isEmpty()) {
            return;
        }
        if (hasHeader()) {
            call.printRow(columns.stream().map(Listing::quoted).collect(Collectors.joining(",")));
        }
        rows.forEach(row -> call.printRow(row.stream()
                .map(value -> quoted(notAFormula(ValueFormatter.plain(value))))
                .collect(Collectors.joining(","))));
    }

    /** A spreadsheet would evaluate such a text, even in quotes. */
    private static String notAFormula(String text) {
        boolean isFormula = !text.isEmpty() && "=+-@\t\n".indexOf(text.charAt(0)) >= 0 && !text.matches("-[0-9.]*");
        return isFormula ? "'" + text : text;
    }

    private static String quoted(String text) {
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
        List<String> members = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            members.add(ControlClient.JSON.writeValueAsString(columns.get(i)) + ":" + ValueFormatter.json(row.get(i)));
        }
        return "{" + String.join(",", members) + "}";
    }

    /** A table with the line-drawing characters of terminals. */
    private void printPretty() {
        if (rows.isEmpty()) {
            return;
        }
        List<List<String>> cells = rows.stream()
                .map(row -> row.stream()
                        .map(Listing::cell)
                        .map(ControlCharacters::inCell)
                        .toList())
                .toList();
        int[] widths = new int[columns.size()];
        for (int i = 0; i < widths.length; i++) {
            int column = i;
            widths[i] = Math.max(
                    columns.get(i).length(),
                    cells.stream().mapToInt(row -> width(row.get(column))).max().orElse(0));
        }
        call.out().println(rule(widths, "l", "w", "k"));
        StringBuilder header = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            header.append(bar()).append(" \u001b[1m").append(columns.get(i)).append("\u001b[0m");
            header.append(" ".repeat(widths[i] - columns.get(i).length() + 1));
        }
        call.out().println(header + bar());
        for (List<String> row : cells) {
            call.out().println(rule(widths, "t", "n", "u"));
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(bar()).append(' ').append(row.get(i));
                line.append(" ".repeat(widths[i] - width(row.get(i)) + 1));
            }
            call.out().println(line + bar());
        }
        call.out().println(rule(widths, "m", "v", "j"));
    }

    /** The columns that a terminal uses: two for East Asian letters and emoji, and none for combining marks. */
    private static int width(String text) {
        return text.codePoints()
                .map(each -> Character.getType(each) == Character.NON_SPACING_MARK ? 0 : isWide(each) ? 2 : 1)
                .sum();
    }

    private static boolean isWide(int letter) {
        return (letter >= 0x2E80 && letter <= 0xA4CF)
                || (letter >= 0xAC00 && letter <= 0xD7A3)
                || (letter >= 0xFF01 && letter <= 0xFF60)
                || (letter >= 0x1F300 && letter <= 0x1FAFF)
                || Character.isIdeographic(letter);
    }

    /** Formats a value. Lists have no brackets. */
    private static String cell(JsonNode value) {
        return value != null && value.isArray()
                ? value.values().stream().map(ValueFormatter::plain).collect(Collectors.joining(", "))
                : ValueFormatter.plain(value);
    }

    private static String bar() {
        return TO_LINES + "x" + TO_LETTERS;
    }

    private static String rule(int[] widths, String left, String cross, String right) {
        StringBuilder line = new StringBuilder(TO_LINES).append(left);
        for (int i = 0; i < widths.length; i++) {
            line.append("q".repeat(widths[i] + 2)).append(i < widths.length - 1 ? cross : right);
        }
        return line.append(TO_LETTERS).toString();
    }
}
