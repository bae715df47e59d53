package io.leveret.ctl.client;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/**
 * The names with a line feed or tab that a command has met, in its arguments or in a response. In a finished sentence, only this
 * tells their characters from the layout. Any thread. Bound: the names in the responses.
 */
public final class NamesToEscape {
    /** Other fields, such as a reason or a log entry, may have several lines by design. */
    private static final Set<String> NAME_FIELDS = Set.of(
            "name", "vhost", "virtual_host", "queue", "queues", "exchange", "user", "policy", "upstream", "staying");

    private final Set<String> names = ConcurrentHashMap.newKeySet();

    public void add(String name) {
        if (name.contains("\n") || name.contains("\t")) {
            names.add(name);
        }
    }

    void addFrom(JsonNode value, String field) {
        if (value.isObject()) {
            value.properties().forEach(entry -> addFrom(entry.getValue(), entry.getKey()));
        } else if (value.isArray()) {
            value.forEach(element -> addFrom(element, field));
        } else if (value.isString() && NAME_FIELDS.contains(field)) {
            add(value.stringValue());
        }
    }

    public Collection<String> all() {
        return Collections.unmodifiableSet(names);
    }
}
