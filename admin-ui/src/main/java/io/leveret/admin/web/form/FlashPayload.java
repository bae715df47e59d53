package io.leveret.admin.web.form;

import io.leveret.admin.web.text.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The flash attributes that a form passes to the next page, as JSON with an expiry time. Deterministic.
 *
 * @param path the decoded path of the target page; null for any page
 * @param isWhole false if a value was too large, and is only in the session on the instance that processed the form
 */
record FlashPayload(@Nullable String path, long untilMillis, boolean isWhole, Map<String, Value> values) {
    /** A serialized flash attribute. {@code type} is its class name or, for a list, that of the elements. */
    record Value(String type, JsonNode json) {
        /** Serializes a string, one of this project's records, or a list of either. Returns null for other types. */
        static @Nullable Value of(@Nullable Object value) {
            Object sample = value instanceof List<?> list ? (list.isEmpty() ? "" : list.get(0)) : value;
            return sample != null && isSupported(sample.getClass())
                    ? new Value(sample.getClass().getName(), Json.toTree(value))
                    : null;
        }

        private static boolean isSupported(Class<?> type) {
            return type == String.class || (type.isRecord() && type.getName().startsWith("io.leveret."));
        }

        /** Deserializes the value. Returns null if another release wrote it in an incompatible format. */
        @Nullable
        Object deserialize() {
            try {
                Class<?> valueClass = Class.forName(type, false, FlashPayload.class.getClassLoader());
                if (!isSupported(valueClass)) {
                    return null;
                }
                return json.isArray()
                        ? json.values().stream()
                                .map(element -> Json.fromTree(element, valueClass))
                                .toList()
                        : Json.fromTree(json, valueClass);
            } catch (ClassNotFoundException | JacksonException e) {
                return null;
            }
        }
    }

    Map<String, Object> attributes() {
        Map<String, Object> attributes = new HashMap<>();
        values.forEach((name, value) -> {
            Object deserialized = value.deserialize();
            if (deserialized != null) {
                attributes.put(name, deserialized);
            }
        });
        return attributes;
    }
}
