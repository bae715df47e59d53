package io.leveret.node.broker.event;

import io.leveret.model.UriPasswords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Redacts passwords in parameter values: in URIs, and in fields whose name contains "password". Deterministic. */
public final class ParameterRedactor {
    private static final String PLACEHOLDER = "(hidden)";

    private ParameterRedactor() {}

    /** Returns a copy of the JSON value with its passwords redacted. */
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
