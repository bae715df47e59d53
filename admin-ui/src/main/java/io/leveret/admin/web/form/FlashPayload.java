package io.leveret.admin.web.form;

import io.leveret.admin.web.text.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * What a form leaves for the next page, as JSON. Pure.
 *
 * @param path of that page, decoded; null for any
 * @param untilMillis it is void after this time
 * @param isWhole false if a value was too large, and stayed with the admin that got the form
 */
record FlashPayload(@Nullable String path, long untilMillis, boolean isWhole, Map<String, Value> values) {
    /** @param type the class of the value, or of the elements of a list */
    record Value(String type, JsonNode json) {
        /** Null unless it is a string, a record of ours, or a list of either. */
        static @Nullable Value of(@Nullable Object value) {
            Object sample = value instanceof List<?> list ? (list.isEmpty() ? "" : list.get(0)) : value;
            return sample != null && isPlain(sample.getClass())
                    ? new Value(sample.getClass().getName(), Json.tree(value))
                    : null;
        }

        private static boolean isPlain(Class<?> type) {
            return type == String.class || (type.isRecord() && type.getName().startsWith("io.leveret."));
        }

        /** Null if it comes from an admin of another release, and does not fit. */
        @Nullable
        Object read() {
            try {
                Class<?> plain = Class.forName(type, false, FlashPayload.class.getClassLoader());
                if (!isPlain(plain)) {
                    return null;
                }
                return json.isArray()
                        ? json.values().stream()
                                .map(each -> Json.view(each, plain))
                                .toList()
                        : Json.view(json, plain);
            } catch (ClassNotFoundException | JacksonException unknown) {
                return null;
            }
        }
    }

    Map<String, Object> attributes() {
        Map<String, Object> attributes = new HashMap<>();
        values.forEach((name, value) -> {
            Object read = value.read();
            if (read != null) {
                attributes.put(name, read);
            }
        });
        return attributes;
    }
}
