package io.leveret.admin.web.text;

import io.leveret.model.PasswordRedactor;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Converts between JSON strings, trees, maps and view records. */
public final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private Json() {}

    /** Parses a string into a tree. Invalid JSON yields a string node with the original text. */
    public static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException e) {
            return MAPPER.getNodeFactory().stringNode(text);
        }
    }

    public static JsonNode toTree(@Nullable Object view) {
        return MAPPER.valueToTree(view);
    }

    public static <T> T fromTree(JsonNode tree, Class<T> type) {
        return MAPPER.treeToValue(tree, type);
    }

    /** Returns a redacted copy of an object or array, and any other value as it is. */
    public static JsonNode redactPasswords(JsonNode tree) {
        return tree.isContainer()
                ? toTree(PasswordRedactor.NOT_STORED.redactValue(fromTree(tree, Object.class)))
                : tree;
    }

    public static String serialize(@Nullable Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /** Parses a JSON object into an ordered map. Returns an empty map for any other JSON value. */
    public static Map<String, Object> parseObject(@Nullable String text) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (text != null && !text.isBlank() && MAPPER.readValue(text, Object.class) instanceof Map<?, ?> map) {
            map.forEach((key, value) -> fields.put(String.valueOf(key), value));
        }
        return fields;
    }
}
