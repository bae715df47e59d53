package io.leveret.node.broker.queue;

import io.leveret.model.definition.IneffectiveSettings;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.message.FieldTableCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication settings of a queue. The names are those of RabbitMQ's deduplication plugin and of LavinMQ.
 *
 * @param header the header that holds the key, or {@link #MESSAGE_ID} for that property
 * @param cacheSize the configured number of keys, or {@link #UNSET}
 * @param ttlMillis how long a key is remembered, or {@link #UNSET}
 */
public record Deduplication(String header, long cacheSize, long ttlMillis) {
    public static final String MESSAGE_ID = "message_id";
    public static final long UNSET = 0;

    private static final List<PolicyKey> KEYS = List.of(
            PolicyKey.MESSAGE_DEDUPLICATION, PolicyKey.DEDUPLICATION_HEADER, PolicyKey.CACHE_SIZE, PolicyKey.CACHE_TTL);

    private static final int DEFAULT_KEYS = 100_000;

    /**
     * Returns the settings, or null if deduplication is off. An argument takes precedence over the policy. Releases
     * without deduplication accepted any value, so an invalid one is ignored.
     */
    public static @Nullable Deduplication of(Map<String, Object> args, Map<String, Object> policy) {
        if (!"true".equals(String.valueOf(value(PolicyKey.MESSAGE_DEDUPLICATION, args, policy)))) {
            return null;
        }
        return new Deduplication(
                value(PolicyKey.DEDUPLICATION_HEADER, args, policy) instanceof String header
                        ? header
                        : PolicyKey.DEDUPLICATION_HEADER.key(),
                positive(value(PolicyKey.CACHE_SIZE, args, policy)),
                positive(value(PolicyKey.CACHE_TTL, args, policy)));
    }

    /** Returns a warning for each argument that is invalid or has no effect. They quote no values. */
    public static List<String> warnings(Map<String, Object> args, Map<String, Object> policy) {
        List<String> warnings = new ArrayList<>();
        for (PolicyKey key : KEYS) {
            String name = key.argument();
            String warning = value(PolicyKey.MESSAGE_DEDUPLICATION, args, policy) == null
                            && key != PolicyKey.MESSAGE_DEDUPLICATION
                    ? IneffectiveSettings.warning(name, "the queue has no " + PolicyKey.MESSAGE_DEDUPLICATION)
                    : check(name, args.get(name));
            if (warning != null && args.containsKey(name)) {
                warnings.add(warning);
            }
        }
        return warnings;
    }

    private static @Nullable String check(String name, @Nullable Object value) {
        if (name.equals(PolicyKey.MESSAGE_DEDUPLICATION.key())) {
            return List.of("true", "false").contains(String.valueOf(value))
                    ? null
                    : name + " is not true or false, so the queue does not deduplicate";
        } else if (name.equals(PolicyKey.DEDUPLICATION_HEADER.key())) {
            if ("".equals(value)) {
                return name + " is empty, so it selects no named header";
            }
            return value instanceof String ? null : IneffectiveSettings.warning(name, "it is not a string");
        } else if (name.equals(PolicyKey.CACHE_SIZE.key()) && positive(value) > PolicyKey.MAX_CACHE_SIZE) {
            return name + " is limited to " + PolicyKey.MAX_CACHE_SIZE;
        }
        return positive(value) == UNSET ? IneffectiveSettings.warning(name, "it is not a positive integer") : null;
    }

    private static @Nullable Object value(PolicyKey key, Map<String, Object> args, Map<String, Object> policy) {
        return args.getOrDefault(key.argument(), policy.get(key.key()));
    }

    /** Returns a positive integer, which may be given as a string, as STOMP clients must. Otherwise {@link #UNSET}. */
    public static long positive(@Nullable Object value) {
        if (value instanceof Number number && FieldTableCodec.isInteger(number)) {
            return Math.max(UNSET, number.longValue());
        }
        return value instanceof String text && text.matches("\\d{1,18}") ? Long.parseLong(text) : UNSET;
    }

    /** Whether keys outlast their messages. Otherwise a key counts only while its message is in the queue. */
    public boolean hasWindow() {
        return cacheSize != UNSET || ttlMillis != UNSET;
    }

    public int maxKeys() {
        return cacheSize == UNSET ? DEFAULT_KEYS : (int) Math.min(cacheSize, PolicyKey.MAX_CACHE_SIZE);
    }
}
