package io.leveret.node.runtime;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Redacts secrets from settings, for reports that users may share. Deterministic. */
public final class SettingsRedactor {
    /** Detects secrets in both names and values, because JVM options and shovel definitions can contain passwords. */
    private static final Pattern SECRETS =
            Pattern.compile("(?i)pass|secret|cookie|token|access_key|signing_keys|shovels|://.*[@?]");

    private static final String REDACTED = "(hidden)";

    private SettingsRedactor() {}

    /** Returns the Leveret and RabbitMQ variables, sorted by name, with possibly secret values redacted. */
    public static Map<String, String> redactVariables(Map<String, String> env) {
        Map<String, String> redacted = new TreeMap<>(env);
        redacted.keySet().removeIf(name -> !name.matches("(LEVERET|RABBITMQ)_.*"));
        redacted.replaceAll((name, value) ->
                !name.endsWith("_FILE") && SECRETS.matcher(name + "=" + value).find() ? REDACTED : value);
        return Collections.unmodifiableMap(redacted);
    }

    /** Redacts the value of an option such as {@code -Dname=value} if it may be secret. */
    public static String redactOption(String option) {
        return SECRETS.matcher(option).find() ? option.substring(0, option.indexOf('=') + 1) + REDACTED : option;
    }
}
