package io.leveret.node.broker.auth.oauth;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/** Reads a token's claims. A value of an unexpected JSON type is treated as absent. Deterministic. */
final class Claims {
    private static final int MAX_QUOTED_LENGTH = 200;

    private Claims() {}

    /**
     * Parses a JSON object, or returns null for any other text. As in RabbitMQ 3.13.7, the first value of a repeated
     * name counts. Nimbus would reject such an object, and Jackson's mapper would take the last value.
     */
    static @Nullable Map<String, Object> parse(String json) {
        try (JsonParser parser = JsonMapper.shared().createParser(json)) {
            Map<String, Object> object = parser.nextToken() == JsonToken.START_OBJECT ? readObject(parser) : null;
            return parser.nextToken() == null ? object : null;
        } catch (JacksonException e) {
            return null;
        }
    }

    private static Map<String, Object> readObject(JsonParser parser) {
        Map<String, Object> object = new HashMap<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            object.putIfAbsent(name, readValue(parser));
        }
        return object;
    }

    /** Reads the value at the current token. The parser limits the depth, and thus the recursion. */
    private static Object readValue(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> {
                List<Object> array = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(readValue(parser));
                }
                yield array;
            }
            case VALUE_STRING -> parser.getString();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
            // No claim that matters is a boolean or null, so the token type can stand for the value.
            default -> parser.currentToken();
        };
    }

    /** Returns the strings in an array, or a single string as a list. */
    static List<String> strings(@Nullable Object value) {
        return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }

    /** Returns the strings in an array, or splits a single string at spaces. */
    static List<String> spaceSeparated(@Nullable Object value) {
        return value instanceof String text
                ? Stream.of(text.split(" ")).filter(part -> !part.isEmpty()).toList()
                : strings(value);
    }

    static List<?> array(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    static @Nullable Object field(@Nullable Object object, String name) {
        return object instanceof Map<?, ?> map ? map.get(name) : null;
    }

    /** Quotes a value for an error message, and truncates it because tokens are untrusted input. */
    static String quote(Object value) {
        String text = value.toString();
        return "'" + (text.length() > MAX_QUOTED_LENGTH ? text.substring(0, MAX_QUOTED_LENGTH) + "..." : text) + "'";
    }
}
