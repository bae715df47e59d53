package io.leveret.model.json;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes JSON with sorted keys, two spaces of indentation and line feeds, on every platform. Deterministic. */
public final class StableJson {
    private final StringBuilder out = new StringBuilder();
    private final Function<@Nullable Object, String> scalarWriter;

    private StableJson(Function<@Nullable Object, String> scalarWriter) {
        this.scalarWriter = scalarWriter;
    }

    /** Formats maps and lists, and ends with a line feed. {@code scalarWriter} converts any other value to JSON. */
    public static String format(@Nullable Object value, Function<@Nullable Object, String> scalarWriter) {
        StableJson json = new StableJson(scalarWriter);
        json.write(value, "\n");
        return json.out.append('\n').toString();
    }

    private void write(@Nullable Object value, String newline) {
        String inner = newline + "  ";
        if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            char separator = '{';
            for (Object key : new TreeSet<>(map.keySet())) {
                out.append(separator)
                        .append(inner)
                        .append(scalarWriter.apply(key))
                        .append(": ");
                write(map.get(key), inner);
                separator = ',';
            }
            out.append(newline).append('}');
        } else if (value instanceof List<?> list && !list.isEmpty()) {
            char separator = '[';
            for (Object element : list) {
                out.append(separator).append(inner);
                write(element, inner);
                separator = ',';
            }
            out.append(newline).append(']');
        } else {
            out.append(scalarWriter.apply(value));
        }
    }
}
