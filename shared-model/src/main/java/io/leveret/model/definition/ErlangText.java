package io.leveret.model.definition;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats values as Erlang terms, as the error messages of RabbitMQ do. */
public final class ErlangText {
    private ErlangText() {}

    /** Formats a value as an Erlang term, for example {@code <<"x">>} for a string. */
    public static String of(@Nullable Object value) {
        if ("".equals(value)) {
            return "<<>>";
        }
        if (value instanceof String text) {
            return "<<\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\">>";
        }
        if (value instanceof List<?> list) {
            return list.stream().map(ErlangText::of).collect(Collectors.joining(",", "[", "]"));
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> of(entry.getKey()) + " => " + of(entry.getValue()))
                    .sorted()
                    .collect(Collectors.joining(",", "#{", "}"));
        }
        return String.valueOf(value);
    }
}
