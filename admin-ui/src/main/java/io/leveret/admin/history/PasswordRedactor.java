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
 * Removes passwords from what the history stores and shows: those in URIs, as shovels and upstreams have them, and fields
 * that are named so. More people may read the history than the objects, and for longer.
 */
final class PasswordRedactor {
    private static final String PLACEHOLDER = "(not stored)";

    private PasswordRedactor() {}

    /** The text without passwords in URIs. */
    static String redact(String text) {
        return UriPasswords.hiddenIn(text, PLACEHOLDER);
    }

    /** The same JSON object without passwords. */
    static @Nullable String redactJson(@Nullable String json) {
        if (json == null) {
            return null;
        }
        JsonNode object = Json.parse(json);
        redactInPlace(object);
        return object.toString();
    }

    /** Replaces the passwords in an object or a list. */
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
