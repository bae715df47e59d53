package io.leveret.model.api;

import java.util.List;

/** The query parameters of the HTTP API, in the groups in which operations accept them. */
public enum Query {
    COLUMNS("columns"),
    SORTED("sort", "sort_reverse", "columns"),
    PAGED("sort", "sort_reverse", "columns", "page", "page_size", "name", "use_regex"),
    SAMPLES(
            "lengths_age",
            "lengths_incr",
            "msg_rates_age",
            "msg_rates_incr",
            "data_rates_age",
            "data_rates_incr",
            "node_stats_age",
            "node_stats_incr"),
    STATISTICS("disable_stats", "enable_queue_totals"),
    TIMELINE("topic", "severity", "kind", "vhost", "name", "user", "text", "since", "until", "fold", "cursor", "last"),
    BROWSE("offset", "after", "until", "count"),
    MESSAGE_FILTER("text", "body", "header", "routing_key", "message_id", "reason", "source_queue", "state"),
    SCENARIO("lose", "stop", "lose-zone"),
    BY("by"),
    DOWNLOAD("download"),
    DRY_RUN("dry-run"),
    FORCE("force"),
    IF_EMPTY("if-empty"),
    IF_UNUSED("if-unused"),
    IGNORE_CLIENTS("ignore-clients"),
    INTERNAL("internal"),
    LEADERS_ONLY("leaders-only"),
    LIMIT("limit"),
    MEMORY("memory"),
    NODE("node"),
    REPORT("report"),
    TRUNCATE("truncate");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> names;

    Query(String... names) {
        this.names = List.of(names);
    }

    public List<String> names() {
        return names;
    }
}
