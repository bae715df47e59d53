package io.leveret.admin.shovel;

import io.leveret.model.UriPasswords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Backs the shovel form. {@code stored} is the existing definition, which is empty for a new shovel. Passwords are
 * never sent to the browser, and keys without a form field keep their values.
 */
public record ShovelForm(@Nullable String vhost, String name, Map<String, Object> stored) {
    static final ShovelForm NEW = new ShovelForm(null, "", Map.of());

    private static final String PASSWORD_MASK = "*****";
    private static final List<String> URI_KEYS = List.of("src-uri", "dest-uri");
    /** Each of these keys also has a legacy name without the {@code src-} prefix. */
    private static final List<String> NUMERIC_KEYS = List.of("src-prefetch-count", "src-delete-after");

    private static final List<String> STRING_KEYS = List.of(
            "src-queue",
            "src-exchange",
            "src-exchange-key",
            "dest-queue",
            "dest-exchange",
            "dest-exchange-key",
            "ack-mode");

    private static String legacyKey(String key) {
        return NUMERIC_KEYS.contains(key) ? key.substring("src-".length()) : key;
    }

    /** Returns the text of a form field. Multiple URIs are separated by spaces. */
    public String field(String key) {
        Object value =
                stored.getOrDefault(key, stored.getOrDefault(legacyKey(key), URI_KEYS.contains(key) ? "amqp://" : ""));
        String text = String.join(" ", toStrings(value));
        return URI_KEYS.contains(key) ? UriPasswords.hiddenIn(text, PASSWORD_MASK) : text;
    }

    private static List<String> toStrings(Object value) {
        return (value instanceof List<?> list ? list : List.of(value))
                .stream().map(String::valueOf).toList();
    }

    /** Applies the fields to the stored definition. Throws if an edited URI still contains the password mask. */
    Map<String, Object> merge(Map<String, String> fields) {
        Map<String, Object> definition = new LinkedHashMap<>(stored);
        for (String key : Stream.of(URI_KEYS, STRING_KEYS, NUMERIC_KEYS)
                .flatMap(List::stream)
                .toList()) {
            String text = fields.getOrDefault(key, "").strip();
            // Skip unchanged fields, because the form cannot distinguish an empty value from a missing one.
            if (stored.containsKey(key) && text.equals(field(key).strip())) {
                continue;
            }
            definition.remove(key);
            definition.remove(legacyKey(key));
            if (!text.isEmpty()) {
                definition.put(key, parseValue(key, text));
            }
        }
        return definition;
    }

    private static Object parseValue(String key, String text) {
        if (!URI_KEYS.contains(key)) {
            return NUMERIC_KEYS.contains(key) && text.matches("[0-9]{1,18}") ? (Object) Long.valueOf(text) : text;
        } else if (text.contains(PASSWORD_MASK)) {
            throw new IllegalArgumentException(
                    "A changed URI needs its password again, in place of " + PASSWORD_MASK + ".");
        }
        List<String> uris = List.of(text.split("\\s+"));
        return uris.size() == 1 ? text : uris;
    }
}
