package io.leveret.node.broker.auth.oauth;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a token's claims. A value of an unexpected JSON type is treated as absent. Deterministic. */
final class Claims {
    private static final int MAX_QUOTED_LENGTH = 200;

    private Claims() {}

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
