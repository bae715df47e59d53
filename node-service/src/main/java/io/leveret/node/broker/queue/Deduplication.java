package io.leveret.node.broker.queue;

import io.leveret.model.definition.IneffectiveSettings;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.ResolvedSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

    /** Returns the settings of a queue with these arguments and merged policies, or null if deduplication is off. */
    public static @Nullable Deduplication of(Map<String, Object> args, Map<String, Object> policy) {
        ResolvedSettings settings = ResolvedSettings.of(args, policy);
        if (!settings.isTrue(PolicyKey.MESSAGE_DEDUPLICATION)) {
            return null;
        }
        return new Deduplication(
                Objects.requireNonNullElse(
                        settings.string(PolicyKey.DEDUPLICATION_HEADER), PolicyKey.DEDUPLICATION_HEADER.key()),
                settings.number(PolicyKey.CACHE_SIZE, UNSET),
                settings.number(PolicyKey.CACHE_TTL, UNSET));
    }

    /** Returns a warning for each argument that is invalid or has no effect. They quote no values. */
    public static List<String> warnings(Map<String, Object> args, Map<String, Object> policy) {
        ResolvedSettings settings = ResolvedSettings.of(args, policy);
        return KEYS.stream()
                .filter(key -> args.containsKey(key.argument()))
                .flatMap(key -> IneffectiveSettings.checkValue(settings, key)
                        .or(() -> Optional.ofNullable(checkValid(settings, key, args.get(key.argument()))))
                        .stream())
                .toList();
    }

    private static @Nullable String checkValid(ResolvedSettings settings, PolicyKey key, @Nullable Object value) {
        String name = key.argument();
        if (!settings.isSet(PolicyKey.MESSAGE_DEDUPLICATION)) {
            return IneffectiveSettings.warning(name, "the queue has no " + PolicyKey.MESSAGE_DEDUPLICATION);
        } else if (key == PolicyKey.DEDUPLICATION_HEADER && "".equals(value)) {
            return name + " is empty, so it selects no named header";
        }
        boolean isCapped = key == PolicyKey.CACHE_SIZE && !key.type().accepts(key.parse(value));
        return isCapped ? name + " is limited to " + PolicyKey.MAX_CACHE_SIZE : null;
    }

    /** Returns the TTL in a message's header, which may be text, as STOMP clients must send it. Else {@link #UNSET}. */
    public static long parseTtl(@Nullable Object header) {
        Object value = PolicyKey.CACHE_TTL.parse(header);
        return value instanceof Number millis && PolicyKey.CACHE_TTL.type().accepts(millis)
                ? millis.longValue()
                : UNSET;
    }

    /** Whether keys outlast their messages. Otherwise a key counts only while its message is in the queue. */
    public boolean hasWindow() {
        return cacheSize != UNSET || ttlMillis != UNSET;
    }

    public int maxKeys() {
        return cacheSize == UNSET ? DEFAULT_KEYS : (int) Math.min(cacheSize, PolicyKey.MAX_CACHE_SIZE);
    }
}
