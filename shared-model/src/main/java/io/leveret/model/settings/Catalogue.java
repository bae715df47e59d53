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

/** A table of RabbitMQ settings and their effects in Leveret, loaded from a resource. */
final class Catalogue {
    private static final int MAX_COLUMNS = 4;

    private final Map<String, SettingRule> rules = new LinkedHashMap<>();

    /** Loads the catalogue of {@code rabbitmq.conf} keys. */
    static Catalogue ofKeys() {
        return new Catalogue("catalogue.txt", true);
    }

    /** Loads the catalogue of environment variables. */
    static Catalogue ofVariables() {
        return new Catalogue("variables.txt", false);
    }

    /** Loads a catalogue from a resource. If {@code hasTypes} is set, the second column holds the value type. */
    private Catalogue(String resource, boolean hasTypes) {
        for (String line : readResource(resource).lines().toList()) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] parts = line.strip().split(" {2,}", hasTypes ? MAX_COLUMNS : MAX_COLUMNS - 1);
                int effectColumn = hasTypes ? 2 : 1;
                rules.put(
                        parts[0],
                        new SettingRule(
                                parts[0],
                                hasTypes ? parts[1] : "text",
                                Effect.valueOf(parts[effectColumn].toUpperCase(Locale.ROOT)),
                                parts.length > effectColumn + 1 ? parts[effectColumn + 1].strip() : ""));
            }
        }
    }

    private static String readResource(String resource) {
        try (InputStream stream = Objects.requireNonNull(Catalogue.class.getResourceAsStream(resource), resource)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Finds the rule for a setting by key and value, then by key, then by longest wildcard prefix. Null if none. */
    @Nullable
    SettingRule find(String key, String value) {
        SettingRule rule = findExact(key, value);
        int end = key.length();
        while (rule == null && end > 0) {
            end = key.lastIndexOf('.', end - 1);
            rule = end < 0 ? null : findExact(key.substring(0, end) + ".*", value);
        }
        // Finally, try a wildcard rule whose prefix ends in an underscore instead of a dot.
        return rule == null && key.contains("_") ? rules.get(key.substring(0, key.lastIndexOf('_')) + "_*") : rule;
    }

    private @Nullable SettingRule findExact(String key, String value) {
        SettingRule valueRule = rules.get(key + "=" + value);
        return valueRule == null ? rules.get(key) : valueRule;
    }

    /** Returns whether the key or one of its subkeys has an effect or is refused. */
    boolean hasSignificantKey(String key) {
        return rules.values().stream()
                .anyMatch(rule -> !rule.isInformational()
                        && (rule.key().equals(key) || rule.key().startsWith(key + ".")));
    }

    Map<String, SettingRule> all() {
        return Map.copyOf(rules);
    }

    /** Returns the known key most similar to an unknown one, or null if none is close. */
    @Nullable
    String findSimilar(String key) {
        String best = null;
        int bestDistance = 1 + key.length() / 4;
        for (String known : rules.keySet()) {
            boolean extendsKey = known.startsWith(key + ".") && !known.endsWith("*");
            int distance = extendsKey ? 0 : EditDistance.between(key, known);
            if (!known.contains("=") && distance < bestDistance) {
                bestDistance = distance;
                best = known.replace("*", "1");
            }
        }
        return best;
    }
}
