package io.leveret.node.broker.mqtt;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.ShortString;
import io.leveret.model.definition.BindingDefinition;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates MQTT topics and filters, and maps them to the keys of a topic exchange and back. Deterministic.
 *
 * <p>In RabbitMQ's mapping, a dot also separates levels, and a star is also a wildcard. The literal mapping escapes
 * them as {@code %2E} and {@code %2A}. It escapes a percent sign, as {@code %25}, only where that would start one of
 * these three sequences, so that all other topics have the same key in both mappings.
 *
 * @param isEnabled false on a node without MQTT, which can only assume the default settings
 * @param isSparkplug whether the dot of a namespace such as {@code spBv1.0} becomes {@code ___}, in either mapping
 */
public record TopicMapping(boolean isEnabled, String exchange, boolean isSparkplug, boolean isLiteral) {
    public static final TopicMapping DISABLED = new TopicMapping(false, "amq.topic", false, false);

    /** The binding argument that has a subscription's filter, if its key differs between the two mappings. */
    public static final String FILTER_ARGUMENT = "x-mqtt-filter";
    /** The binding argument in which RabbitMQ repeats the key of an MQTT 5 subscription. */
    public static final String KEY_ARGUMENT = "x-binding-key";

    private static final Pattern AMBIGUOUS_PERCENT = Pattern.compile("%(?=2[EA5])");
    private static final Pattern SPARKPLUG_TOPIC = Pattern.compile("^(sp[AB]v\\d+)\\.(\\d+/)");
    private static final Pattern SPARKPLUG_KEY = Pattern.compile("^(sp[AB]v\\d+)___(\\d+/)");

    public String toRoutingKey(String topic) {
        return escape(isSparkplug ? SPARKPLUG_TOPIC.matcher(topic).replaceFirst("$1___$2") : topic)
                .replace('/', '.');
    }

    public String toBindingKey(String filter) {
        return toRoutingKey(filter).replace('+', '*');
    }

    /** Accepts any key, because other protocols do not escape theirs. The result may be an invalid topic. */
    public String toTopic(String routingKey) {
        String topic = routingKey.replace('.', '/');
        if (isSparkplug) {
            topic = SPARKPLUG_KEY.matcher(topic).replaceFirst("$1.$2");
        }
        return isLiteral && topic.indexOf('%') >= 0
                ? topic.replace("%2E", ".").replace("%2A", "*").replace("%25", "%")
                : topic;
    }

    public String toFilter(String bindingKey) {
        return toTopic(bindingKey.replace('*', '+'));
    }

    /** Returns a level of a topic as it appears in a key. */
    public String escape(String level) {
        if (!isLiteral) {
            return level;
        }
        String text = level.indexOf('%') < 0
                ? level
                : AMBIGUOUS_PERCENT.matcher(level).replaceAll("%25");
        return text.replace(".", "%2E").replace("*", "%2A");
    }

    /** Whether the filter's key differs between the two mappings, so that its binding must record the filter. */
    public boolean isAffectedByMapping(String filter) {
        return !toBindingKey(filter).equals(opposite().toBindingKey(filter));
    }

    /**
     * Returns the key that a stored subscription needs in this mapping. That is its old key if it was made with this
     * mapping, its filter is unknown, or the new key would be too long.
     */
    public String remap(String bindingKey, @Nullable String filter) {
        return filter != null && isOutdated(bindingKey, filter) && validateFilter(filter) == null
                ? toBindingKey(filter)
                : bindingKey;
    }

    /** Returns the binding that a stored subscription needs in this mapping, which may be the given one. */
    public BindingDefinition remap(BindingDefinition binding) {
        String oldKey = filterKeyOf(binding);
        String newKey = remap(oldKey, filterOf(binding));
        String key = binding.bindingKey().substring(0, binding.bindingKey().length() - oldKey.length()) + newKey;
        if (newKey.equals(oldKey) || !ShortString.fits(key)) {
            return binding;
        }
        Map<String, @Nullable Object> arguments = new TreeMap<>(binding.arguments());
        arguments.replace(KEY_ARGUMENT, key);
        return new BindingDefinition(
                binding.source(), binding.destination(), key, Collections.unmodifiableMap(arguments));
    }

    /** Whether a subscription was made with the other mapping, and therefore misses this node's publishes. */
    public boolean isOutdated(BindingDefinition binding) {
        String filter = filterOf(binding);
        return filter != null && isOutdated(filterKeyOf(binding), filter);
    }

    private boolean isOutdated(String bindingKey, String filter) {
        return !bindingKey.equals(toBindingKey(filter))
                && bindingKey.equals(opposite().toBindingKey(filter));
    }

    /** Returns the mapping for the other value of {@code isLiteral}. */
    public TopicMapping opposite() {
        return new TopicMapping(isEnabled, exchange, isSparkplug, !isLiteral);
    }

    /** Returns the filter that a subscription's binding has recorded, or null. */
    public static @Nullable String filterOf(BindingDefinition binding) {
        return binding.arguments().get(FILTER_ARGUMENT) instanceof String filter ? filter : null;
    }

    /** Returns a binding's key without the prefix {@code $share/NAME/} of a membership in a shared subscription. */
    public static String filterKeyOf(BindingDefinition binding) {
        return binding.bindingKey().substring(binding.bindingKey().lastIndexOf('/') + 1);
    }

    /** Whether the standard hides a topic from a filter: a leading wildcard does not match a leading {@code $}. */
    public static boolean isHidden(String routingKey, String bindingKey) {
        return routingKey.startsWith("$") && (bindingKey.startsWith("#") || bindingKey.startsWith("*"));
    }

    /** Returns an error message if the topic is invalid or has no routing key, or null. */
    public @Nullable String validateTopic(String topic) {
        String error = validateName(topic);
        return error == null ? validateKeyLength(topic) : error;
    }

    /** Returns an error message if the filter is invalid or has no binding key, or null. */
    public @Nullable String validateFilter(String filter) {
        for (int i = 0; i < filter.length(); i++) {
            boolean startsLevel = i == 0 || filter.charAt(i - 1) == '/';
            boolean isLast = i == filter.length() - 1;
            if (filter.charAt(i) == '#' && !(startsLevel && isLast)) {
                return "# must be the whole last level of a filter";
            } else if (filter.charAt(i) == '+' && !(startsLevel && (isLast || filter.charAt(i + 1) == '/'))) {
                return "+ must be a whole level of a filter";
            }
        }
        String error = validateText(filter);
        return error == null ? validateKeyLength(filter) : error;
    }

    /** Validates a name that needs no key: the topic of a delivery, or the name of a shared subscription. */
    public static @Nullable String validateName(String name) {
        return name.indexOf('+') >= 0 || name.indexOf('#') >= 0
                ? "a topic must not contain + or #"
                : validateText(name);
    }

    private @Nullable String validateKeyLength(String text) {
        return (isLiteral || isSparkplug) && !ShortString.fits(toRoutingKey(text))
                ? "a topic or filter may have " + ShortString.BYTES_MAX
                        + " bytes as a routing key, in which an escaped character takes three"
                : null;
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
