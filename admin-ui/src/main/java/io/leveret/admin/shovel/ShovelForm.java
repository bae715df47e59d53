package io.leveret.admin.shovel;

import io.leveret.model.UriPasswords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of the form for a shovel. Passwords do not go to the browser, and keys without a field keep their values.
 *
 * @param stored the definition so far; empty for a new shovel
 */
public record ShovelForm(@Nullable String vhost, String name, Map<String, Object> stored) {
    static final ShovelForm NEW = new ShovelForm(null, "", Map.of());

    private static final String HIDDEN = "*****";
    private static final List<String> URIS = List.of("src-uri", "dest-uri");
    /** Each has a former name without its prefix. */
    private static final List<String> NUMBERS = List.of("src-prefetch-count", "src-delete-after");

    private static final List<String> TEXTS = List.of(
            "src-queue",
            "src-exchange",
            "src-exchange-key",
            "dest-queue",
            "dest-exchange",
            "dest-exchange-key",
            "ack-mode");

    private static String former(String key) {
        return NUMBERS.contains(key) ? key.substring("src-".length()) : key;
    }

    /** The text of a field. Several URIs are separated by spaces. */
    public String field(String key) {
        Object value = stored.getOrDefault(key, stored.getOrDefault(former(key), URIS.contains(key) ? "amqp://" : ""));
        String text = String.join(" ", texts(value));
        return URIS.contains(key) ? UriPasswords.hiddenIn(text, HIDDEN) : text;
    }

    private static List<String> texts(Object value) {
        return (value instanceof List<?> list ? list : List.of(value))
                .stream().map(String::valueOf).toList();
    }

    /**
     * The definition with these fields.
     *
     * @throws IllegalArgumentException if a changed URI still has the stand-in for its password
     */
    Map<String, Object> with(Map<String, String> fields) {
        Map<String, Object> definition = new LinkedHashMap<>(stored);
        for (String key : Stream.of(URIS, TEXTS, NUMBERS).flatMap(List::stream).toList()) {
            String text = fields.getOrDefault(key, "").strip();
            // An empty key is not the same as none, and the form cannot show the difference.
            if (stored.containsKey(key) && text.equals(field(key).strip())) {
                continue;
            }
            definition.remove(key);
            definition.remove(former(key));
            if (!text.isEmpty()) {
                definition.put(key, value(key, text));
            }
        }
        return definition;
    }

    private static Object value(String key, String text) {
        if (!URIS.contains(key)) {
            return NUMBERS.contains(key) && text.matches("[0-9]{1,18}") ? (Object) Long.valueOf(text) : text;
        } else if (text.contains(HIDDEN)) {
            throw new IllegalArgumentException("A changed URI needs its password again, in place of " + HIDDEN + ".");
        }
        List<String> uris = List.of(text.split("\\s+"));
        return uris.size() == 1 ? text : uris;
    }
}
