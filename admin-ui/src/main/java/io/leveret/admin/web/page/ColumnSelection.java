package io.leveret.admin.web.page;

import jakarta.servlet.http.HttpServletRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The user's selection of columns for a list, stored in the session. The name column is always visible.
 *
 * @param visibleKeys the chosen columns, except those that have nothing to show for the current rows
 */
public record ColumnSelection(List<Column> offered, Set<String> chosenKeys, Set<String> visibleKeys) {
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
        Set<String> chosen = offered.stream()
                .filter(column ->
                        requested.contains("usual") ? column.isVisibleByDefault() : requested.contains(column.key()))
                .map(Column::key)
                .collect(Collectors.toUnmodifiableSet());
        ColumnSelection selection = new ColumnSelection(offered, chosen, chosen);
        request.getSession().setAttribute(attribute, selection);
        return selection;
    }

    public boolean has(String key) {
        return visibleKeys.contains(key);
    }

    public boolean isChosen(String key) {
        return chosenKeys.contains(key);
    }

    /** Returns a copy that hides the column unless one of the rows has something to show in it. */
    public <T> ColumnSelection showIfAny(String key, List<T> rows, Predicate<T> hasContent) {
        if (rows.stream().anyMatch(hasContent)) {
            return this;
        }
        Set<String> visible = new HashSet<>(visibleKeys);
        visible.remove(key);
        return new ColumnSelection(offered, chosenKeys, visible);
    }
}
