package io.leveret.model.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces {@code $(NAME)} in the values of {@code rabbitmq.conf} with another key's value, or an environment variable. */
final class ReferenceExpander {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\(([^)]*+)\\)");
    private static final int MAX_DEPTH = 16;
    private static final int MAX_LENGTH = 65_536;

    private final Map<String, String> values;
    private final Map<String, String> expanded = new HashMap<>();

    private ReferenceExpander(Map<String, String> env) {
        values = new HashMap<>(env);
    }

    /** Expands the references in each setting and adds it to {@code target}, or reports an error if that fails. */
    static void apply(List<Setting> settings, Map<String, String> env, SettingMap target, SettingsReport report) {
        ReferenceExpander expander = new ReferenceExpander(env);
        settings.forEach(setting -> expander.values.put(setting.key(), setting.value()));
        for (Setting setting : settings) {
            try {
                String value = expander.expand(setting.value(), 0);
                if (value.isEmpty() && !setting.value().isEmpty()) {
                    report.addError(setting, "no value, because " + setting.value() + " is empty");
                } else {
                    target.put(new Setting(setting.location(), setting.key(), value));
                }
            } catch (IllegalArgumentException e) {
                report.addError(setting, String.valueOf(e.getMessage()));
            }
        }
    }

    private String expand(String text, int depth) {
        Matcher reference = REFERENCE.matcher(text);
        StringBuilder result = new StringBuilder();
        while (reference.find()) {
            reference.appendReplacement(
                    result, Matcher.quoteReplacement(resolve(reference.group(1).strip(), depth)));
            if (result.length() > MAX_LENGTH) {
                throw new IllegalArgumentException("the value expands to more than " + MAX_LENGTH + " characters");
            }
        }
        return reference.appendTail(result).toString();
    }

    private String resolve(String name, int depth) {
        String rawValue = values.get(name);
        if (rawValue == null) {
            throw new IllegalArgumentException("$(" + name + ") is neither an environment variable nor another key");
        }
        if (depth == MAX_DEPTH) {
            throw new IllegalArgumentException(
                    "$(" + name + ") is circular, or nested more than " + MAX_DEPTH + " deep");
        }
        String value = expanded.get(name);
        if (value == null) {
            value = expand(rawValue, depth + 1);
            expanded.put(name, value);
        }
        return value;
    }
}
