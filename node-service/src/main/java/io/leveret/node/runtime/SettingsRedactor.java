package io.leveret.node.runtime;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Settings as they may appear in a report, which people pass on. Pure. */
public final class SettingsRedactor {
    /** Values count, too: options of Java and shovels have passwords inside. */
    private static final Pattern SECRET_PATTERN =
            Pattern.compile("(?i)pass|secret|cookie|token|access_key|signing_keys|shovels|://.*[@?]");

    private static final String REDACTED = "(hidden)";

    private SettingsRedactor() {}

    /** The variables of Leveret and RabbitMQ, sorted by name, without the values that may be secret. */
    public static Map<String, String> redactVariables(Map<String, String> environment) {
        Map<String, String> redacted = new TreeMap<>(environment);
        redacted.keySet().removeIf(name -> !name.matches("(LEVERET|RABBITMQ)_.*"));
        redacted.replaceAll((name, value) -> !name.endsWith("_FILE")
                        && SECRET_PATTERN.matcher(name + "=" + value).find()
                ? REDACTED
                : value);
        return Collections.unmodifiableMap(redacted);
    }

    /** An option such as {@code -Dname=value}, without its value if that may be secret. */
    public static String redactOption(String option) {
        return SECRET_PATTERN.matcher(option).find() ? option.substring(0, option.indexOf('=') + 1) + REDACTED : option;
    }
}
