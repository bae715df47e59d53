package io.leveret.admin.web.api;

import io.leveret.admin.web.text.Json;
import io.leveret.model.api.Operation;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.RawValue;

/** A request body, parsed by {@link LenientJson}. The error messages match RabbitMQ's. */
public final class JsonBody {
    /** Maximum number of JSON values in a body, which limits the memory for parsing to about 100 MB. */
    private static final int MAX_VALUES = 1_000_000;

    private final Map<String, Object> fields;

    private JsonBody(Map<String, Object> fields) {
        this.fields = fields;
    }

    /** Parses a JSON object. An empty body or {@code null} is treated as an empty object. */
    public static JsonBody of(byte @Nullable [] body) {
        return parse(body, "not_json", null);
    }

    /** Parses a large object that is only forwarded. List elements remain raw JSON, which takes far less memory. */
    public static JsonBody withRawElements(byte @Nullable [] body, String errorPrefix) {
        return parse(body, errorPrefix, element -> new RawValue(Json.serialize(element)));
    }

    private static JsonBody parse(byte @Nullable [] body, String errorPrefix, @Nullable UnaryOperator<Object> mapper) {
        if (body == null || body.length == 0) {
            return new JsonBody(new LinkedHashMap<>());
        }
        Object value;
        try {
            value = LenientJson.read(body, MAX_VALUES, mapper);
        } catch (NotJsonException e) {
            throw ApiException.badRequest(errorPrefix + ": " + e.getMessage());
        }
        if (value == null) {
            return new JsonBody(new LinkedHashMap<>());
        }
        if (value instanceof String) {
            throw ApiException.badRequest("invalid payload: the request body JSON-decoded to a string. "
                    + "Is the input doubly-JSON-encoded?");
        }
        if (!(value instanceof Map<?, ?> map)) {
            throw ApiException.badRequest(errorPrefix + ": expected an object in braces, not "
                    + (value instanceof List<?> ? "a list" : value.toString()));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        map.forEach((key, field) -> fields.put(String.valueOf(key), field));
        return new JsonBody(fields);
    }

    /** Rejects the body if a required field is missing or null. Scripts often send null after a failed lookup. */
    public JsonBody requireFieldsOf(Operation<?> operation) {
        List<String> keys = operation.requiredFields();
        List<String> missing = new ArrayList<>();
        for (String key : keys) {
            if (!fields.containsKey(key)) {
                missing.add(key);
            }
        }
        if (!missing.isEmpty()) {
            throw ApiException.badRequest(missing.stream()
                    .map(key -> "{key_missing," + key + "}")
                    .collect(Collectors.joining(",", "[", "]")));
        }
        for (String key : keys) {
            if (!has(key)) {
                throw ApiException.badRequest("'" + key + "' must not be null");
            }
        }
        return this;
    }

    public boolean has(String key) {
        return fields.get(key) != null;
    }

    public @Nullable Object get(String key) {
        return fields.get(key);
    }

    public Map<String, Object> fields() {
        return fields;
    }

    public boolean bool(String key, boolean defaultValue) {
        Object value = fields.get(key);
        if (value == null) {
            return defaultValue;
        }
        if (value instanceof Boolean bool) {
            return bool;
        }
        if ("true".equals(value) || "false".equals(value)) {
            return "true".equals(value);
        }
        throw ApiException.badRequest(List.of("not_boolean", value));
    }

    /** Returns a string field. A number is converted to a string. */
    public String text(String key, String defaultValue) {
        Object value = fields.get(key);
        if (value == null) {
            return defaultValue;
        }
        if (value instanceof String text) {
            return text;
        }
        if (value instanceof Number number) {
            return number.toString();
        }
        throw ApiException.badRequest(List.of("not_a_string", key));
    }

    /** Returns an integer field, which may also be given as a string. */
    public int integer(String key, int defaultValue) {
        Object value = fields.get(key);
        if (value == null) {
            return defaultValue;
        }
        if (value instanceof Integer number) {
            return number;
        }
        try {
            return Integer.parseInt(value.toString().strip());
        } catch (NumberFormatException e) {
            throw ApiException.badRequest(List.of("not_int", key));
        }
    }

    /** Returns an object field. An empty list counts as an empty object, because some clients encode it that way. */
    public Map<String, Object> object(String key) {
        Object value = fields.get(key);
        if (value == null || (value instanceof List<?> list && list.isEmpty())) {
            return Map.of();
        }
        if (!(value instanceof Map<?, ?> map)) {
            throw ApiException.badRequest(List.of("not_an_object", key));
        }
        Map<String, Object> object = new LinkedHashMap<>();
        map.forEach((name, field) -> object.put(String.valueOf(name), field));
        return object;
    }

    /** Wraps a nested object as a separate body. */
    public JsonBody nested(String key) {
        return new JsonBody(object(key));
    }

    /** Returns a field that is either a list of strings or a comma-separated string. */
    public List<String> stringList(String key) {
        Object value = fields.get(key);
        if (value == null) {
            return List.of();
        }
        List<String> strings = new ArrayList<>();
        if (value instanceof List<?> list) {
            list.forEach(item -> strings.add(String.valueOf(item).strip()));
        } else if (value instanceof String text) {
            strings.addAll(List.of(text.split(",", -1)));
        } else {
            throw ApiException.badRequest(List.of("not_a_list", key));
        }
        return strings.stream()
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Rejects a string that is not valid base64. */
    public static void requireBase64(String text) {
        try {
            Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(List.of("not_base64", text));
        }
    }
}
