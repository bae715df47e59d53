package io.leveret.admin.web.page;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The user's selection of visible columns for a list, stored in the session. The name column is always visible. */
public record ColumnSelection(List<Column> offered, Set<String> visibleKeys) {
    /** An optional column. */
    public record Column(String key, String label, boolean isVisibleByDefault) {}

    public static Column visibleByDefault(String key, String label) {
        return new Column(key, label, true);
    }

    public static Column hiddenByDefault(String key, String label) {
        return new Column(key, label, false);
    }

    /** Returns the selection from the request, or else from the session, or else the defaults. */
    public static ColumnSelection of(String listName, List<Column> offered, HttpServletRequest request) {
        String attribute = "columns." + listName;
        String[] values = request.getParameterValues("columns");
        if (values == null && request.getSession().getAttribute(attribute) instanceof ColumnSelection saved) {
            return saved;
        }
        List<String> requested = values == null ? List.of("usual") : List.of(values);
        ColumnSelection selection = new ColumnSelection(
                offered,
                offered.stream()
                        .filter(column -> requested.contains("usual")
                                ? column.isVisibleByDefault()
                                : requested.contains(column.key()))
                        .map(Column::key)
                        .collect(Collectors.toUnmodifiableSet()));
        request.getSession().setAttribute(attribute, selection);
        return selection;
    }

    public boolean has(String key) {
        return visibleKeys.contains(key);
    }

    /** Counts how many of the given space-separated columns are visible, for a heading that spans them. */
    public long count(String keys) {
        return Stream.of(keys.split(" ", -1)).filter(visibleKeys::contains).count();
    }
}
