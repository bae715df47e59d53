package io.leveret.node.broker.mqtt;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.ShortString;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates MQTT topics and filters, and maps them to the keys of a topic exchange. As in RabbitMQ, a dot also separates levels, and an asterisk is also a wildcard. Deterministic. */
public final class Topics {
    private static final Pattern SPARKPLUG_TOPIC = Pattern.compile("^(sp[AB]v\\d+)\\.(\\d+/)");
    private static final Pattern SPARKPLUG_KEY = Pattern.compile("^(sp[AB]v\\d+)___(\\d+/)");

    private Topics() {}

    public static String toRoutingKey(String topic) {
        return topic.replace('/', '.');
    }

    public static String toBindingKey(String filter) {
        return toRoutingKey(filter).replace('+', '*');
    }

    public static String toTopic(String routingKey) {
        return routingKey.replace('.', '/');
    }

    public static String toTopic(String routingKey, boolean isSparkplug) {
        return isSparkplug ? unescapeSparkplug(toTopic(routingKey)) : toTopic(routingKey);
    }

    /** Prepares a topic or filter for validation and mapping. */
    public static String escape(String topic, boolean isSparkplug) {
        return isSparkplug ? escapeSparkplug(topic) : topic;
    }

    /** Whether the standard hides a topic from a filter: a leading wildcard does not match a leading {@code $}. */
    public static boolean isHidden(String routingKey, String bindingKey) {
        return routingKey.startsWith("$") && (bindingKey.startsWith("#") || bindingKey.startsWith("*"));
    }

    /** Escapes the dot of a Sparkplug namespace such as {@code spBv1.0}, so that it survives the mapping. */
    public static String escapeSparkplug(String topic) {
        return SPARKPLUG_TOPIC.matcher(topic).replaceFirst("$1___$2");
    }

    public static String unescapeSparkplug(String topic) {
        return SPARKPLUG_KEY.matcher(topic).replaceFirst("$1.$2");
    }

    /** Returns an error message if the topic is invalid, or null. */
    public static @Nullable String validateTopic(String topic) {
        return topic.indexOf('+') >= 0 || topic.indexOf('#') >= 0
                ? "a topic must not contain + or #"
                : validateText(topic);
    }

    /** Returns an error message if the filter is invalid, or null. */
    public static @Nullable String validateFilter(String filter) {
        for (int i = 0; i < filter.length(); i++) {
            boolean startsLevel = i == 0 || filter.charAt(i - 1) == '/';
            boolean isLast = i == filter.length() - 1;
            if (filter.charAt(i) == '#' && !(startsLevel && isLast)) {
                return "# must be the whole last level of a filter";
            } else if (filter.charAt(i) == '+' && !(startsLevel && (isLast || filter.charAt(i + 1) == '/'))) {
                return "+ must be a whole level of a filter";
            }
        }
        return validateText(filter);
    }

    private static @Nullable String validateText(String text) {
        if (text.isEmpty() || !ShortString.fits(text)) {
            return "a topic or filter must have 1 to " + ShortString.BYTES_MAX + " bytes";
        }
        return text.indexOf(0) >= 0 || LosslessUtf8.isBinary(text)
                ? "a topic or filter must be UTF-8 without NUL"
                : null;
    }
}
