package io.leveret.admin.web.page;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.NameFilter;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A page of a filtered and sorted list. Its links for paging and sorting carry all parameters, for bookmarking.
 *
 * @param total the number of rows without the filter
 * @param matching the number of rows that match the filter
 * @param error the error message for an invalid filter; otherwise empty
 */
public record TableList<T>(
        List<T> rows,
        int total,
        int matching,
        int page,
        int pageSize,
        String error,
        Map<String, String> parameters,
        String defaultSort) {

    static final int DEFAULT_PAGE_SIZE = 100;
    static final int MAX_PAGE_SIZE = 500;
    private static final int ADJACENT_PAGE_LINKS = 3;

    /** The sort order of each column, the default column and the row filter. */
    public record Columns<T>(Map<String, Comparator<T>> sorts, String defaultSort, Filter<T> filter) {}

    /** Tests a row against the name filter and the other query parameters. */
    public interface Filter<T> {
        boolean matches(T row, Predicate<String> nameFilter, Map<String, String> params);
    }

    /** Filters, sorts and pages the rows according to the query parameters. A POST gets the defaults. */
    public static <T> TableList<T> of(List<T> allRows, Columns<T> columns, HttpServletRequest request) {
        Map<String, String> params = PageQuery.of(request).parameters();
        String error = "";
        List<T> matching;
        try {
            Predicate<String> nameFilter = textFilter(params.getOrDefault("name", ""), params.containsKey("use_regex"));
            matching = applyFilter(allRows, columns.filter(), nameFilter, params);
        } catch (IllegalArgumentException e) {
            error = e instanceof PatternSyntaxException syntax
                    ? syntax.getDescription() + ", at character " + (syntax.getIndex() + 1)
                    : String.valueOf(e.getMessage());
            matching = applyFilter(allRows, columns.filter(), candidate -> true, params);
        }
        String sort = params.getOrDefault("sort", columns.defaultSort());
        Comparator<T> order = columns.sorts().get(sort);
        if (order != null) {
            matching.sort("desc".equals(params.get("dir")) ? order.reversed() : order);
        }
        int pageSize = Math.min(MAX_PAGE_SIZE, Math.max(1, parseInt(params.get("page_size"), DEFAULT_PAGE_SIZE)));
        int pages = Math.max(1, (matching.size() + pageSize - 1) / pageSize);
        int page = Math.min(pages, Math.max(1, parseInt(params.get("page"), 1)));
        int from = (page - 1) * pageSize;
        return new TableList<>(
                List.copyOf(matching.subList(from, Math.min(matching.size(), from + pageSize))),
                allRows.size(),
                matching.size(),
                page,
                pageSize,
                error,
                params,
                columns.defaultSort());
    }

    private static <T> List<T> applyFilter(
            List<T> allRows, Filter<T> filter, Predicate<String> nameFilter, Map<String, String> params) {
        return allRows.stream()
                .filter(row -> filter.matches(row, nameFilter, params))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Wraps a page that a node has already filtered and sliced. Its links carry the given parameters. */
    public static <T> TableList<T> ofPage(
            List<T> rows, int total, int matching, int page, int pageSize, Map<String, String> parameters) {
        return new TableList<>(rows, total, matching, page, pageSize, "", parameters, "");
    }

    public <R> TableList<R> withRows(List<R> newRows) {
        return new TableList<>(newRows, total, matching, page, pageSize, error, parameters, defaultSort);
    }

    public int pages() {
        return Math.max(1, (matching + pageSize - 1) / pageSize);
    }

    /** Describes the displayed range, such as {@code 48 queues, 1–12 shown}. */
    public String range(String noun) {
        int from = (page - 1) * pageSize;
        String range = rows.isEmpty() || pages() == 1 ? "" : ", " + (from + 1) + "–" + (from + rows.size()) + " shown";
        return matching == total
                ? Formats.count(total, noun) + range
                : Formats.number(matching) + " of " + Formats.count(total, noun) + range;
    }

    public List<Integer> nearPages() {
        List<Integer> pageNumbers = new ArrayList<>();
        for (int i = Math.max(1, page - ADJACENT_PAGE_LINKS); i <= Math.min(pages(), page + ADJACENT_PAGE_LINKS); i++) {
            pageNumbers.add(i);
        }
        return pageNumbers;
    }

    public String pageLink(int number) {
        return link(Map.of("page", Integer.toString(number)));
    }

    /** The link that sorts by a column, or reverses the order if the list is already sorted by it. */
    public String sortLink(String column) {
        boolean isCurrent = column.equals(sortColumn());
        return link(Map.of("sort", column, "dir", isCurrent && !isDescending() ? "desc" : "asc", "page", "1"));
    }

    /** Like {@link #sortLink}, but sorts in descending order first, for numeric columns. */
    public String largestFirstLink(String column) {
        boolean isCurrent = column.equals(sortColumn());
        return link(Map.of("sort", column, "dir", isCurrent && isDescending() ? "asc" : "desc", "page", "1"));
    }

    /** The value of {@code aria-sort} for a column's heading; null when the list is not sorted by it. */
    public @Nullable String ariaSort(String column) {
        if (!column.equals(sortColumn())) {
            return null;
        }
        return isDescending() ? "descending" : "ascending";
    }

    public String parameter(String name) {
        return parameters.getOrDefault(name, "");
    }

    private String sortColumn() {
        return parameters.getOrDefault("sort", defaultSort);
    }

    private boolean isDescending() {
        return "desc".equals(parameters.get("dir"));
    }

    private String link(Map<String, String> overrides) {
        Map<String, String> merged = new LinkedHashMap<>(parameters);
        merged.putAll(overrides);
        return "?" + PageQuery.toQueryString(merged);
    }

    private static Predicate<String> textFilter(String query, boolean isRegex) {
        if (query.isEmpty()) {
            return candidate -> true;
        }
        if (isRegex) {
            return new NameFilter(query);
        }
        return candidate -> candidate.contains(query);
    }

    /** Parses a non-negative integer, or returns the default if the text is missing or invalid. */
    public static int parseInt(@Nullable String text, int defaultValue) {
        return text != null && text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : defaultValue;
    }
}
