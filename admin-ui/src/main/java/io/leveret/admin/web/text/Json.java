package io.leveret.admin.web.text;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Converts JSON between texts, trees and maps, for values without a record. */
public final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private Json() {}

    /** The tree of a text. A text that is not JSON becomes a JSON string. */
    public static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException e) {
            return MAPPER.getNodeFactory().stringNode(text);
        }
    }

    /** The tree of a view. */
    public static JsonNode toTree(@Nullable Object view) {
        return MAPPER.valueToTree(view);
    }

    /** The view that a tree stands for. */
    public static <T> T fromTree(JsonNode tree, Class<T> type) {
        return MAPPER.treeToValue(tree, type);
    }

    public static String serialize(@Nullable Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /** The fields of an object, in order; empty for any other value. */
    public static Map<String, Object> parseObject(@Nullable String text) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (text != null && !text.isBlank() && MAPPER.readValue(text, Object.class) instanceof Map<?, ?> map) {
            map.forEach((key, value) -> fields.put(String.valueOf(key), value));
        }
        return fields;
    }
}
