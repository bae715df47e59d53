package io.leveret.node.broker.auth.oauth;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the values of a token, which may be of any JSON type. One of another type counts as absent. Pure. */
final class Claims {
    private static final int MAX_QUOTED_LENGTH = 200;

    private Claims() {}

    /** The strings of an array, or a single one. */
    static List<String> strings(@Nullable Object value) {
        return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }

    /** The strings of an array, or the words of a string. */
    static List<String> spaceSeparated(@Nullable Object value) {
        return value instanceof String text
                ? Stream.of(text.split(" ")).filter(each -> !each.isEmpty()).toList()
                : strings(value);
    }

    static List<?> array(@Nullable Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    static @Nullable Object field(@Nullable Object object, String name) {
        return object instanceof Map<?, ?> map ? map.get(name) : null;
    }

    /** For a message. Anybody can write a token, so the length is limited. */
    static String quote(Object value) {
        String text = value.toString();
        return "'" + (text.length() > MAX_QUOTED_LENGTH ? text.substring(0, MAX_QUOTED_LENGTH) + "..." : text) + "'";
    }
}
