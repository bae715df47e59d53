package io.leveret.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Redacts passwords in URIs, and in fields whose name contains "password". Deterministic. */
public enum PasswordRedactor {
    HIDDEN("(hidden)"),
    /** For the admin's history, which is more widely visible and longer-lived than the objects themselves. */
    NOT_STORED("(not stored)");

    private final String placeholder;

    PasswordRedactor(String placeholder) {
        this.placeholder = placeholder;
    }

    public String redact(String text) {
        return UriPasswords.hiddenIn(text, placeholder);
    }

    /** Returns a redacted copy of a JSON value that consists of maps, lists and scalars. */
    public @Nullable Object redactValue(@Nullable Object value) {
        if (value instanceof String text) {
            return redact(text);
        } else if (value instanceof List<?> list) {
            return list.stream().<@Nullable Object>map(this::redactValue).toList();
        } else if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> redacted = new LinkedHashMap<>();
            map.forEach((key, fieldValue) -> {
                String name = String.valueOf(key);
                boolean isSecret = name.contains("password") && fieldValue instanceof String;
                redacted.put(name, isSecret ? placeholder : redactValue(fieldValue));
            });
            return redacted;
        }
        return value;
    }
}
