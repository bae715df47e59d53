package io.leveret.admin.web.api;

import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.NameFilter;
import io.leveret.model.view.Named;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The query parameters of a list request: {@code sort}, {@code sort_reverse}, {@code columns} and the 1-based
 * {@code page} (0 if absent, for the whole list). {@code page_size} (100 by default, at most 500), {@code name} and
 * {@code use_regex} apply only with a page.
 */
public record ListQuery(
        int page,
        int pageSize,
        String name,
        boolean isRegex,
        @Nullable String sort,
        boolean isReverse,
        List<String> columns) {

    static final int DEFAULT_PAGE_SIZE = 100;
    static final int MAX_PAGE_SIZE = 500;

    public static ListQuery of(HttpServletRequest request) {
        String page = request.getParameter("page");
        String size = request.getParameter("page_size");
        int pageNumber = 0;
        int pageSize = DEFAULT_PAGE_SIZE;
        if (page != null) {
            pageNumber = parseInt(page);
            pageSize = size == null ? DEFAULT_PAGE_SIZE : parseInt(size);
            if (pageNumber < 1 || pageSize < 1 || pageSize > MAX_PAGE_SIZE) {
                throw new ApiException(
                        400,
                        "invalid_pagination_parameters",
                        "Invalid pagination parameters: page number " + pageNumber + ", page size "
                                + (size == null ? "undefined" : size));
            }
        }
        return new ListQuery(
                pageNumber,
                pageSize,
                Objects.requireNonNullElse(request.getParameter("name"), ""),
                "true".equals(request.getParameter("use_regex")),
                request.getParameter("sort"),
                parseSortReverse(request.getParameter("sort_reverse")),
                columnsOf(request));
    }

    /** Parses the parameters for a list that does not support paging. */
    public static ListQuery unpaged(HttpServletRequest request) {
        return new ListQuery(
                0,
                DEFAULT_PAGE_SIZE,
                "",
                false,
                request.getParameter("sort"),
                parseSortReverse(request.getParameter("sort_reverse")),
                columnsOf(request));
    }

    /** Selects the requested columns of one object. */
    public static Object selectColumns(HttpServletRequest request, Object view) {
        List<String> columns = columnsOf(request);
        return columns.isEmpty() ? view : project(Json.toTree(view), columns);
    }

    /** Filters, sorts and pages a list. To save time, rows are converted to JSON only where necessary. */
    public <T> Object apply(List<T> views) {
        if (page == 0 && sort == null && columns.isEmpty() && !isReverse) {
            return views;
        }
        List<T> rows = views;
        if (page > 0 && !name.isEmpty()) {
            rows = filterByName(views);
        }
        if (sort != null) {
            rows = sorted(rows, splitPath("sort", sort));
        }
        if (isReverse) {
            rows = new ArrayList<>(rows);
            Collections.reverse(rows);
        }
        return page == 0 ? toArray(rows) : toPage(rows, views.size(), items -> items);
    }

    /** Whether the requested page can be determined from the names alone, without loading each object's details. */
    public boolean isPageByNames() {
        return page > 0 && (sort == null || sort.equals("name"));
    }

    /** Returns the requested page, and loads the details of its rows only. Requires {@link #isPageByNames}. */
    public <T extends Named> Object pageByNames(List<T> all, Function<List<T>, List<?>> viewLoader) {
        List<T> rows = new ArrayList<>(name.isEmpty() ? all : filterByName(all));
        if (sort != null) {
            rows.sort(Comparator.comparing(Named::name));
        }
        if (isReverse) {
            Collections.reverse(rows);
        }
        return toPage(rows, all.size(), viewLoader);
    }

    private record KeyedRow<T>(JsonNode key, T row) {}

    private static <T> List<T> sorted(List<T> rows, List<String> path) {
        return rows.stream()
                .map(row -> new KeyedRow<>(valueAt(Json.toTree(row), path), row))
                .sorted((left, right) -> ORDER.compare(left.key(), right.key()))
                .map(KeyedRow::row)
                .toList();
    }

    private static String nameOf(Object view) {
        return view instanceof Named named
                ? named.name()
                : Json.toTree(view).path("name").asString("");
    }

    private <T> Object toPage(List<T> rows, int total, Function<List<T>, List<?>> viewLoader) {
        int pages = Math.max(1, (rows.size() + pageSize - 1) / pageSize);
        if (page > pages) {
            throw new ApiException(
                    400,
                    "page_out_of_range",
                    "Page out of range, page: " + page + " page size: " + pageSize + ", len: " + rows.size());
        }
        int from = (page - 1) * pageSize;
        List<?> items = viewLoader.apply(rows.subList(from, Math.min(rows.size(), from + pageSize)));
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("filtered_count", rows.size());
        response.put("item_count", items.size());
        response.put("items", toArray(items));
        response.put("page", page);
        response.put("page_count", pages);
        response.put("page_size", pageSize);
        response.put("total_count", total);
        return response;
    }

    private <T> ArrayNode toArray(List<T> rows) {
        ArrayNode array = JsonNodeFactory.instance.arrayNode(rows.size());
        for (T row : rows) {
            JsonNode tree = Json.toTree(row);
            array.add(columns.isEmpty() ? tree : project(tree, columns));
        }
        return array;
    }

    private <T> List<T> filterByName(List<T> views) {
        String lowerCaseName = name.toLowerCase(Locale.ROOT);
        try {
            Predicate<String> filter = isRegex
                    ? new NameFilter("(?i)" + name)
                    : candidate -> candidate.toLowerCase(Locale.ROOT).contains(lowerCaseName);
            return views.stream().filter(view -> filter.test(nameOf(view))).toList();
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest("Pagination parameters are invalid");
        }
    }

    private static JsonNode project(JsonNode row, List<String> columns) {
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        for (String column : columns) {
            copyField(row, result, splitPath("columns", column));
        }
        return result;
    }

    /** Splits a dotted field path such as {@code message_stats.publish}. */
    private static List<String> splitPath(String parameter, String field) {
        List<String> segments = List.of(field.split("\\."));
        if (segments.isEmpty()) {
            throw ApiException.badRequest(
                    parameter + " has '" + field + "', which names no field. Write it like message_stats.publish");
        }
        return segments;
    }

    private static void copyField(JsonNode source, ObjectNode target, List<String> path) {
        JsonNode value = source.get(path.get(0));
        if (value == null) {
            return;
        }
        if (path.size() == 1) {
            target.set(path.get(0), value);
        } else if (value.isArray() && value.values().stream().allMatch(JsonNode::isObject)) {
            ArrayNode rows = target.withArrayProperty(path.get(0));
            for (int i = 0; i < value.size(); i++) {
                copyField(
                        value.get(i),
                        rows.get(i) instanceof ObjectNode row ? row : rows.addObject(),
                        path.subList(1, path.size()));
            }
        } else if (value.isObject()) {
            ObjectNode inner = target.get(path.get(0)) instanceof ObjectNode existing
                    ? existing
                    : JsonNodeFactory.instance.objectNode();
            copyField(value, inner, path.subList(1, path.size()));
            if (!inner.isEmpty()) {
                target.set(path.get(0), inner);
            }
        }
    }

    private static JsonNode valueAt(JsonNode row, List<String> path) {
        JsonNode node = row;
        for (String segment : path) {
            node = node.path(segment);
        }
        return node;
    }

    /** Sorts numbers first, then Booleans and null, then strings. A missing value counts as 0. */
    private static final Comparator<JsonNode> ORDER = (left, right) -> {
        int byType = Integer.compare(typeRank(left), typeRank(right));
        if (byType != 0) {
            return byType;
        }
        return switch (typeRank(left)) {
            case 0 -> Double.compare(left.asDouble(0), right.asDouble(0));
            case 2 -> left.asString("").compareTo(right.asString(""));
            default -> left.toString().compareTo(right.toString());
        };
    };

    private static int typeRank(JsonNode node) {
        if (node.isNumber() || node.isMissingNode()) {
            return 0;
        }
        return node.isString() ? 2 : 1;
    }

    private static int parseInt(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw ApiException.badRequest("Pagination parameters are invalid");
        }
    }

    private static boolean parseSortReverse(@Nullable String text) {
        if (text == null || text.equals("false")) {
            return false;
        }
        if (text.equals("true")) {
            return true;
        }
        throw ApiException.badRequest("sort_reverse must be true or false");
    }

    private static List<String> columnsOf(HttpServletRequest request) {
        String columns = request.getParameter("columns");
        return columns == null || columns.isBlank() ? List.of() : List.of(columns.split(","));
    }
}
