package io.leveret.model.settings;

import io.leveret.model.EditDistance;
import io.leveret.model.settings.SettingRule.Effect;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A table of settings with their effects, from the resources. */
final class Catalogue {
    private static final int COLUMNS_MAX = 4;

    private final Map<String, SettingRule> rules = new LinkedHashMap<>();

    /** The keys of {@code rabbitmq.conf}. */
    static Catalogue ofKeys() {
        return new Catalogue("catalogue.txt", true);
    }

    /** The environment variables. */
    static Catalogue ofVariables() {
        return new Catalogue("variables.txt", false);
    }

    /** @param hasTypes whether the second column is a type */
    private Catalogue(String resource, boolean hasTypes) {
        for (String line : text(resource).lines().toList()) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] parts = line.strip().split(" {2,}", hasTypes ? COLUMNS_MAX : COLUMNS_MAX - 1);
                int effect = hasTypes ? 2 : 1;
                rules.put(
                        parts[0],
                        new SettingRule(
                                parts[0],
                                hasTypes ? parts[1] : "text",
                                Effect.valueOf(parts[effect].toUpperCase(Locale.ROOT)),
                                parts.length > effect + 1 ? parts[effect + 1].strip() : ""));
            }
        }
    }

    private static String text(String resource) {
        try (InputStream stream = Objects.requireNonNull(Catalogue.class.getResourceAsStream(resource), resource)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The rule for a setting: the one for its value, for its key, or for the longest beginning of its key. */
    @Nullable
    SettingRule find(String key, String value) {
        SettingRule exact = forValue(key, value);
        int end = key.length();
        while (exact == null && end > 0) {
            end = key.lastIndexOf('.', end - 1);
            exact = end < 0 ? null : forValue(key.substring(0, end) + ".*", value);
        }
        // Some keys have an underscore before the part that varies.
        return exact == null && key.contains("_") ? rules.get(key.substring(0, key.lastIndexOf('_')) + "_*") : exact;
    }

    private @Nullable SettingRule forValue(String key, String value) {
        SettingRule special = rules.get(key + "=" + value);
        return special == null ? rules.get(key) : special;
    }

    /** Whether any known key begins with the same word as this one. */
    boolean hasSection(String key) {
        String word = key.replaceFirst("\\..*", "");
        return find(key, "") != null
                || rules.keySet().stream().anyMatch(each -> each.equals(word) || each.startsWith(word + "."));
    }

    Map<String, SettingRule> all() {
        return Map.copyOf(rules);
    }

    /** The known key that is most like an unknown one; null when none is. */
    @Nullable
    String similar(String key) {
        String best = null;
        int least = 1 + key.length() / 4;
        for (String each : rules.keySet()) {
            boolean isLonger = each.startsWith(key + ".") && !each.endsWith("*");
            int distance = isLonger ? 0 : EditDistance.between(key, each);
            if (!each.contains("=") && distance < least) {
                least = distance;
                best = each.replace("*", "1");
            }
        }
        return best;
    }
}
