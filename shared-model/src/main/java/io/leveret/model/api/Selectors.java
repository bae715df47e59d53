package io.leveret.model.api;

/** Names with which callers try to narrow an operation: see {@link Operation#selectors}. */
final class Selectors {
    static final String[] MESSAGES = {
        "ids",
        "message",
        "message_id",
        "msg_id",
        "filter",
        "selector",
        "select",
        "match",
        "where",
        "query",
        "search",
        "text",
        "body",
        "header",
        "routing_key",
        "reason",
        "source_queue",
        "state",
        "offset",
        "after",
        "before",
        "until",
        "older_than"
    };
    static final String[] COUNT = {"count", "limit", "max", "max_count", "max_messages", "number"};
    static final String[] QUEUES = {
        "vhost", "queue", "name", "pattern", "regex", "filter", "vhost_pattern", "queue_pattern"
    };

    private Selectors() {}
}
