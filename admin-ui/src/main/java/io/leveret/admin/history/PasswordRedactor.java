package io.leveret.admin.history;

import io.leveret.admin.web.text.Json;
import io.leveret.model.UriPasswords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Redacts passwords in URIs (shovels, upstreams) and in fields whose name contains "password", because the history is
 * more widely visible and longer-lived than the objects themselves.
 */
final class PasswordRedactor {
    private static final String PLACEHOLDER = "(not stored)";

    private PasswordRedactor() {}

    /** Redacts the passwords of all URIs in the text. */
    static String redact(String text) {
        return UriPasswords.hiddenIn(text, PLACEHOLDER);
    }

    static @Nullable String redactJson(@Nullable String json) {
        if (json == null) {
            return null;
        }
        JsonNode object = Json.parse(json);
        redactInPlace(object);
        return object.toString();
    }

    /** Redacts the passwords in a JSON object or array, in place. */
    static void redactInPlace(JsonNode node) {
        if (node instanceof ObjectNode fields) {
            List<String> names = new ArrayList<>(fields.propertyNames());
            for (String name : names) {
                JsonNode value = fields.get(name);
                if (name.contains("password") && value.isString()) {
                    fields.put(name, PLACEHOLDER);
                } else if (value.isString()) {
                    fields.put(name, redact(value.stringValue()));
                } else {
                    redactInPlace(value);
                }
            }
        } else if (node instanceof ArrayNode list) {
            for (int i = 0; i < list.size(); i++) {
                JsonNode value = list.get(i);
                if (value.isString()) {
                    list.set(i, redact(value.stringValue()));
                } else {
                    redactInPlace(value);
                }
            }
        }
    }
}
