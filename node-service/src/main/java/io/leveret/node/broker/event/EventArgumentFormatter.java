package io.leveret.node.broker.event;

import io.leveret.node.broker.message.FieldTableCodec;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Formats arguments and client properties as RabbitMQ's events do: a list of strings such as {@code
 * {<<"x-max-length">>,long,5}} (name, type, value). Other programs parse it, so it must not change. Deterministic.
 */
public final class EventArgumentFormatter {
    private EventArgumentFormatter() {}

    /** Returns one string for each entry of the table. */
    public static List<String> format(Map<String, ? extends @Nullable Object> table) {
        return table.entrySet().stream()
                .map(entry -> "{" + quote(entry.getKey()) + "," + formatTyped(entry.getValue()) + "}")
                .toList();
    }

    private static String formatTyped(@Nullable Object value) {
        return FieldTableCodec.typeName(value) + "," + formatValue(value);
    }

    private static String formatValue(@Nullable Object value) {
        if (value instanceof String string) {
            return quote(string);
        } else if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry ->
                            "{" + quote(String.valueOf(entry.getKey())) + "," + formatTyped(entry.getValue()) + "}")
                    .collect(Collectors.joining(",", "[", "]"));
        } else if (value instanceof List<?> list) {
            return list.stream().map(item -> "{" + formatTyped(item) + "}").collect(Collectors.joining(",", "[", "]"));
        } else if (value instanceof Date date) {
            return String.valueOf(date.getTime() / 1000);
        } else if (value instanceof byte[] bytes) {
            return "<<" + bytes.length + " bytes>>";
        }
        return value == null ? "undefined" : value.toString();
    }

    private static String quote(String text) {
        return "<<\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\">>";
    }
}
