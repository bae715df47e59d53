package io.leveret.node.broker.event;

import io.leveret.model.UriPasswords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Removes passwords from the values of parameters: those in URIs, as shovels and upstreams have them, and fields that are
 * named so. Pure.
 */
public final class ParameterRedactor {
    private static final String PLACEHOLDER = "(hidden)";

    private ParameterRedactor() {}

    /** The same JSON value without passwords. */
    public static @Nullable Object redact(@Nullable Object value) {
        if (value instanceof String text) {
            return UriPasswords.hiddenIn(text, PLACEHOLDER);
        } else if (value instanceof List<?> list) {
            return list.stream()
                    .<@Nullable Object>map(ParameterRedactor::redact)
                    .toList();
        } else if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> redacted = new LinkedHashMap<>();
            map.forEach((key, fieldValue) -> {
                String name = String.valueOf(key);
                boolean isSecret = name.contains("password") && fieldValue instanceof String;
                redacted.put(name, isSecret ? PLACEHOLDER : redact(fieldValue));
            });
            return redacted;
        }
        return value;
    }
}
