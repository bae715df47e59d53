package io.leveret.admin.history;

import io.leveret.admin.web.page.PageQuery;
import io.leveret.model.timeline.TimelineQuery;
import io.leveret.model.timeline.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The filter form of the Timeline page, and the links that keep its values. */
public record HistoryFilters(PageQuery query) {
    /** The fields that the form shows only on request. */
    private static final List<String> COLLAPSED_FIELDS =
            List.of("kind", "vhost", "name", "user", "since", "until", "fold");

    private static final String ROWS_PER_PAGE = "100";

    /** Returns the listing's parameters. Unlike the HTTP API, the page folds, and shows only one object's traffic. */
    Map<String, String> withDefaults() {
        Map<String, String> parameters = new HashMap<>(query.parameters());
        parameters.values().removeIf(String::isEmpty);
        parameters.putIfAbsent("last", ROWS_PER_PAGE);
        parameters.putIfAbsent("fold", "true");
        parameters.putIfAbsent(
                "topic", value("name").isEmpty() ? TimelineQuery.AUDIT_TOPICS : TimelineQuery.ALL_TOPICS);
        return parameters;
    }

    public String value(String name) {
        return query.value(name);
    }

    public List<String> topics() {
        return Topics.ALL;
    }

    /** Returns the object that the page is about, or an empty string. */
    public String object() {
        String vhost = value("vhost");
        return value("kind").isEmpty() || value("name").isEmpty()
                ? ""
                : value("kind") + " " + value("name") + (vhost.isEmpty() ? "" : " in " + vhost);
    }

    /** Whether a field under "More filters" has a value that the heading does not show. */
    public boolean isExpanded() {
        return (object().isEmpty() ? COLLAPSED_FIELDS.stream() : Stream.of("user", "since", "until", "fold"))
                .anyMatch(name -> !value(name).isEmpty());
    }

    public boolean isFiltered() {
        return query.without("cursor last").values().stream().anyMatch(value -> !value.isEmpty());
    }

    /** Returns the link to the first page with one other value, or to another page if {@code name} is "cursor". */
    public String link(String name, String value) {
        Map<String, String> parameters = query.without("cursor");
        parameters.put(name, value);
        String queryString = PageQuery.toQueryString(parameters);
        return queryString.isEmpty() ? "/timeline" : "/timeline?" + queryString;
    }
}
