package io.leveret.ctl.client;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/**
 * Collects object names that contain a line feed or tab, so that those characters can be escaped in output without
 * affecting its layout. Holds only names from the arguments and responses of one command. Thread-safe.
 */
public final class NamesToEscape {
    /** The JSON fields that hold names. Others, such as a reason or a log entry, may span several lines. */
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
