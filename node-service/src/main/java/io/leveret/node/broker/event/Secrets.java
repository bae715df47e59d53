package io.leveret.node.broker.event;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Removes passwords from the values of parameters: those in URIs, as shovels and upstreams have them, and fields that are
 * named so. Pure.
 */
final class Secrets {
    private static final String HIDDEN = "(hidden)";

    /** The password may itself have any character but a space, so it ends at the last @ of the word. */
    private static final Pattern IN_URI = Pattern.compile("(://[^\\s:/@]*:)\\S*@");

    private static final Pattern IN_QUERY = Pattern.compile("([?&]password=)[^&\\s]*");

    private Secrets() {}

    /** The same JSON value without passwords. */
    static @Nullable Object hiddenIn(@Nullable Object value) {
        if (value instanceof String text) {
            String shown = IN_URI.matcher(text).replaceAll("$1" + HIDDEN + "@");
            return IN_QUERY.matcher(shown).replaceAll("$1" + HIDDEN);
        } else if (value instanceof List<?> list) {
            return list.stream().<@Nullable Object>map(Secrets::hiddenIn).toList();
        } else if (value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> shown = new LinkedHashMap<>();
            map.forEach((key, inside) -> {
                String name = String.valueOf(key);
                boolean isSecret = name.contains("password") && inside instanceof String;
                shown.put(name, isSecret ? HIDDEN : hiddenIn(inside));
            });
            return shown;
        }
        return value;
    }
}
