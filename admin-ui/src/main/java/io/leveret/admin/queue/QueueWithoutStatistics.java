package io.leveret.admin.queue;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Strips a queue's statistics for {@code disable_stats}, but keeps the totals for {@code enable_queue_totals}. */
final class QueueWithoutStatistics {
    private static final List<String> BASIC_FIELDS = List.of(
            "arguments",
            "auto_delete",
            "durable",
            "exclusive",
            "inherited_policies",
            "leader",
            "members",
            "name",
            "node",
            "online",
            "policy",
            "slave_nodes",
            "state",
            "synchronised_slave_nodes",
            "type",
            "vhost");
    private static final List<String> TOTAL_FIELDS = List.of("messages", "messages_ready", "messages_unacknowledged");

    private QueueWithoutStatistics() {}

    static boolean isRequested(HttpServletRequest request) {
        return "true".equals(request.getParameter("disable_stats"));
    }

    static boolean includesTotals(HttpServletRequest request) {
        return "true".equals(request.getParameter("enable_queue_totals"));
    }

    static JsonNode of(JsonNode queue, HttpServletRequest request) {

        ObjectNode filtered = JsonNodeFactory.instance.objectNode();
        BASIC_FIELDS.forEach(key -> copyField(queue, filtered, key));
        if (includesTotals(request)) {
            TOTAL_FIELDS.forEach(key -> copyField(queue, filtered, key));
        }
        return filtered;
    }

    private static void copyField(JsonNode from, ObjectNode to, String key) {
        JsonNode value = from.get(key);
        if (value != null && !value.isNull()) {
            to.set(key, value);
        }
    }
}
