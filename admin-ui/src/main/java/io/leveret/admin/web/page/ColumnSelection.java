package io.leveret.admin.web.page;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The columns of a list that the user wants to see. The session remembers them. The name is always shown. */
public record ColumnSelection(List<Column> offered, Set<String> shown) {
    /** A column that can be left out. */
    public record Column(String key, String label, boolean isUsual) {}

    /** A column that is shown until the user chooses. */
    public static Column usual(String key, String label) {
        return new Column(key, label, true);
    }

    /** A column that is shown on request. */
    public static Column extra(String key, String label) {
        return new Column(key, label, false);
    }

    /** The choice in the request, or else the last one for this list, or else the usual columns. */
    public static ColumnSelection of(String list, List<Column> offered, HttpServletRequest request) {
        String attribute = "columns." + list;
        String[] given = request.getParameterValues("columns");
        if (given == null && request.getSession().getAttribute(attribute) instanceof ColumnSelection last) {
            return last;
        }
        List<String> wanted = given == null ? List.of("usual") : List.of(given);
        ColumnSelection choice = new ColumnSelection(
                offered,
                offered.stream()
                        .filter(column -> wanted.contains("usual") ? column.isUsual() : wanted.contains(column.key()))
                        .map(Column::key)
                        .collect(Collectors.toUnmodifiableSet()));
        request.getSession().setAttribute(attribute, choice);
        return choice;
    }

    public boolean has(String key) {
        return shown.contains(key);
    }

    /** How many of these columns are shown, for a heading above them. Spaces separate the keys. */
    public long count(String keys) {
        return Stream.of(keys.split(" ", -1)).filter(shown::contains).count();
    }
}
