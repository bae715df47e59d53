package io.leveret.node.runtime;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Settings as they may appear in a report, which people pass on. Pure. */
public final class SettingsRedactor {
    /** Values count, too: options of Java and shovels have passwords inside. */
    private static final Pattern SECRET =
            Pattern.compile("(?i)pass|secret|cookie|token|access_key|signing_keys|shovels|://.*[@?]");

    private static final String HIDDEN = "(hidden)";

    private SettingsRedactor() {}

    /** The variables of Leveret and RabbitMQ, sorted by name, without the values that may be secret. */
    public static Map<String, String> variables(Map<String, String> environment) {
        Map<String, String> shown = new TreeMap<>(environment);
        shown.keySet().removeIf(name -> !name.matches("(LEVERET|RABBITMQ)_.*"));
        shown.replaceAll((name, value) ->
                !name.endsWith("_FILE") && SECRET.matcher(name + "=" + value).find() ? HIDDEN : value);
        return Collections.unmodifiableMap(shown);
    }

    /** An option such as {@code -Dname=value}, without its value if that may be secret. */
    public static String option(String option) {
        return SECRET.matcher(option).find() ? option.substring(0, option.indexOf('=') + 1) + HIDDEN : option;
    }
}
