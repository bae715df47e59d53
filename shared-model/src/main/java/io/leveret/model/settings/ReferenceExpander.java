package io.leveret.model.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces {@code $(NAME)} in the values of {@code rabbitmq.conf} with another key's value, or an environment variable. */
final class ReferenceExpander {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\(([^)]*+)\\)");
    private static final int DEPTH_MAX = 16;
    private static final int LENGTH_MAX = 65_536;

    private final Map<String, String> values;
    private final Map<String, String> done = new HashMap<>();

    private ReferenceExpander(Map<String, String> environment) {
        values = new HashMap<>(environment);
    }

    /** @param into receives the settings whose references are all known */
    static void apply(List<Setting> written, Map<String, String> environment, SettingMap into, SettingsReport remarks) {
        ReferenceExpander substitution = new ReferenceExpander(environment);
        written.forEach(each -> substitution.values.put(each.key(), each.value()));
        for (Setting each : written) {
            try {
                String value = substitution.expand(each.value(), 0);
                if (value.isEmpty() && !each.value().isEmpty()) {
                    remarks.fault(each, "no value, because " + each.value() + " is empty");
                } else {
                    into.put(new Setting(each.place(), each.key(), value));
                }
            } catch (IllegalArgumentException e) {
                remarks.fault(each, String.valueOf(e.getMessage()));
            }
        }
    }

    private String expand(String text, int depth) {
        Matcher reference = REFERENCE.matcher(text);
        StringBuilder result = new StringBuilder();
        while (reference.find()) {
            reference.appendReplacement(
                    result, Matcher.quoteReplacement(valueOf(reference.group(1).strip(), depth)));
            if (result.length() > LENGTH_MAX) {
                throw new IllegalArgumentException("the value expands to more than " + LENGTH_MAX + " characters");
            }
        }
        return reference.appendTail(result).toString();
    }

    private String valueOf(String name, int depth) {
        String written = values.get(name);
        if (written == null) {
            throw new IllegalArgumentException("$(" + name + ") is neither an environment variable nor another key");
        }
        if (depth == DEPTH_MAX) {
            throw new IllegalArgumentException(
                    "$(" + name + ") is circular, or nested more than " + DEPTH_MAX + " deep");
        }
        String value = done.get(name);
        if (value == null) {
            value = expand(written, depth + 1);
            done.put(name, value);
        }
        return value;
    }
}
