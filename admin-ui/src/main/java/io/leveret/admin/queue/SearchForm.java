package io.leveret.admin.queue;

import io.leveret.model.control.MessageFilter;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts between the fields of the message browser and a filter. The field {@code text} is the tolerant condition
 * {@code search}, unless {@link #EXACT} is set.
 */
final class SearchForm {
    static final String EXACT = "exact";

    private SearchForm() {}

    static MessageFilter toFilter(Map<String, String> fields) {
        Map<String, String> conditions = new TreeMap<>(fields);
        String text = fields.getOrDefault("text", "");
        if (!text.isEmpty() && !fields.containsKey(EXACT)) {
            conditions.remove("text");
            conditions.put("search", text);
        }
        return MessageFilter.fromParameters(conditions);
    }

    /** Returns the fields for which {@link #toFilter} gives this filter. */
    static Map<String, String> toFields(MessageFilter filter) {
        Map<String, String> fields = new TreeMap<>(filter.toMap());
        String search = filter.search();
        if (filter.text() != null) {
            fields.put(EXACT, "1");
        } else if (search != null) {
            fields.remove("search");
            fields.put("text", search);
        }
        return fields;
    }
}
