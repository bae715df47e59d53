package io.leveret.admin.web.page;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The columns of a list that the user wants to see. The session remembers them. The name is always shown. */
public record ColumnSelection(List<Column> offered, Set<String> visibleKeys) {
    /** A column that can be left out. */
    public record Column(String key, String label, boolean isVisibleByDefault) {}

    /** A column that is shown until the user chooses. */
    public static Column visibleByDefault(String key, String label) {
        return new Column(key, label, true);
    }

    /** A column that is shown on request. */
    public static Column hiddenByDefault(String key, String label) {
        return new Column(key, label, false);
    }

    /** The choice in the request, or else the last one for this list, or else the usual columns. */
    public static ColumnSelection of(String listName, List<Column> offered, HttpServletRequest request) {
        String attribute = "columns." + listName;
        String[] parameterValues = request.getParameterValues("columns");
        if (parameterValues == null && request.getSession().getAttribute(attribute) instanceof ColumnSelection saved) {
            return saved;
        }
        List<String> requestedKeys = parameterValues == null ? List.of("usual") : List.of(parameterValues);
        ColumnSelection selection = new ColumnSelection(
                offered,
                offered.stream()
                        .filter(column -> requestedKeys.contains("usual")
                                ? column.isVisibleByDefault()
                                : requestedKeys.contains(column.key()))
                        .map(Column::key)
                        .collect(Collectors.toUnmodifiableSet()));
        request.getSession().setAttribute(attribute, selection);
        return selection;
    }

    public boolean has(String key) {
        return visibleKeys.contains(key);
    }

    /** How many of these columns are shown, for a heading above them. Spaces separate the keys. */
    public long count(String keys) {
        return Stream.of(keys.split(" ", -1)).filter(visibleKeys::contains).count();
    }
}
