package io.leveret.node.control.view;

import io.leveret.model.definition.DelayedRetry;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The policy keys that apply to a queue or exchange, after its arguments have been considered. Deterministic.
 *
 * @param sources the policy that provides each value; has no entry for a value that only an argument provides
 */
record EffectiveSettings(Map<PolicyKey, Object> values, Map<PolicyKey, String> sources) {
    static final List<PolicyKey> KEYS = PolicyKey.matching(
            key -> key != PolicyKey.INHERIT && !key.has(Trait.ARGUMENT_ONLY) && key.ignoredReason() == null);

    static EffectiveSettings of(QueueDefinition queue, EffectivePolicy policy) {
        return collect(
                policy, key -> applies(key, queue, policy) ? value(key, queue.arguments(), policy.definition()) : null);
    }

    static EffectiveSettings of(ExchangeDefinition exchange, EffectivePolicy policy) {
        return collect(policy, key -> {
            if (key == PolicyKey.ALTERNATE_EXCHANGE && exchange.arguments().get(key.key()) instanceof String argument) {
                return argument;
            }
            return key.appliesTo().coversExchanges() ? policy.definition().get(key.key()) : null;
        });
    }

    private static EffectiveSettings collect(EffectivePolicy policy, Function<PolicyKey, @Nullable Object> lookup) {
        Map<PolicyKey, Object> values = new EnumMap<>(PolicyKey.class);
        Map<PolicyKey, String> sources = new EnumMap<>(PolicyKey.class);
        for (PolicyKey key : KEYS) {
            Object value = lookup.apply(key);
            if (value != null) {
                values.put(key, normalize(value));
                if (value.equals(policy.definition().get(key.key()))) {
                    sources.put(key, policy.sources().get(key.key()));
                }
            }
        }
        return new EffectiveSettings(values, sources);
    }

    /** Makes equal numbers of different types compare equal. */
    private static Object normalize(Object value) {
        return value instanceof Number number && number.doubleValue() % 1 == 0 ? (Object) number.longValue() : value;
    }

    private static boolean applies(PolicyKey key, QueueDefinition queue, EffectivePolicy policy) {
        if (key == PolicyKey.DELIVERY_LIMIT) {
            return queue.type().countsDeliveries() || DelayedRetry.isTypeSet(queue.arguments(), policy.definition());
        }
        return queue.type().isCoveredBy(key.appliesTo())
                && (policy.mirroring() != null || !key.key().startsWith("ha-"));
    }

    private static @Nullable Object value(PolicyKey key, Map<String, Object> arguments, Map<String, Object> policy) {
        if (!key.hasArgument()) {
            return policy.get(key.key());
        } else if (key.has(Trait.PREFIXED)) {
            return arguments.getOrDefault(key.argument(), policy.get(key.key()));
        }
        return key.has(Trait.LENIENT_ARGUMENT)
                ? DelayedRetry.value(key, arguments, policy)
                : PolicyPrecedence.value(key.key(), arguments, policy);
    }

    /** Names the policy that provides a value, or else says that an argument does. */
    String describeSource(PolicyKey key) {
        return sources.containsKey(key) ? "policy '" + sources.get(key) + "'" : "argument";
    }

    /** Returns the value of a limit, or {@link Long#MAX_VALUE} if there is none. */
    long limit(PolicyKey key) {
        return values.get(key) instanceof Number value ? PolicyPrecedence.limit(key.key(), value) : Long.MAX_VALUE;
    }

    /**
     * Whether the change of a key from {@code old} can lose or duplicate messages. Any change or removal of a key with
     * such a trait counts, unless its values have an order that shows the change to be safe.
     */
    boolean isRiskierThan(EffectiveSettings old, PolicyKey key) {
        if (!key.has(Trait.DISCARDS) && !key.has(Trait.AFFECTS_SAFETY)) {
            return false;
        }
        Long oldRank = old.safetyRank(key);
        Long rank = safetyRank(key);
        if (oldRank != null && rank != null) {
            return rank < oldRank;
        }
        return old.values.containsKey(key);
    }

    /** Returns a number that is higher for a safer value of the key, or null if the value has no such order. */
    private @Nullable Long safetyRank(PolicyKey key) {
        Object value = values.get(key);
        return switch (key) {
            case HA_MODE, HA_PARAMS -> replicas();
            case HA_MIN_IN_SYNC -> value instanceof Long count ? count : Long.valueOf(1);
            case HA_SYNC_MODE -> rank("automatic".equals(value));
            case HA_PROMOTE_ON_FAILURE -> rank("when-synced".equals(value));
            case HA_PROMOTE_ON_SHUTDOWN -> rank(!"always".equals(value));
            case HA_REPLACE_LOST -> rank(!Boolean.FALSE.equals(value));
            case HA_KEEP_UNACKED, MESSAGE_DEDUPLICATION -> rank(Boolean.TRUE.equals(value));
            case DEAD_LETTER_STRATEGY -> rank(isAtLeastOnce());
            case OVERFLOW -> rank(!dropsHead());
            case MAX_LENGTH, MAX_LENGTH_BYTES -> dropsHead() ? Long.valueOf(limit(key)) : rank(true);
            // Retries that end in reliable dead-lettering lose nothing. SettingsDiff checks where it routes to.
            case DELIVERY_LIMIT -> isAtLeastOnce() ? rank(true) : Long.valueOf(limit(key));
            default -> key.has(Trait.DISCARDS) && key.has(Trait.LOWER_WINS) ? Long.valueOf(limit(key)) : null;
        };
    }

    private static Long rank(boolean isSafe) {
        return isSafe ? Long.MAX_VALUE : 0;
    }

    private Long replicas() {
        Object params = values.get(PolicyKey.HA_PARAMS);
        if ("all".equals(values.get(PolicyKey.HA_MODE))) {
            return Long.MAX_VALUE;
        }
        return params instanceof Long count ? count : Long.valueOf(params instanceof List<?> nodes ? nodes.size() : 1);
    }

    private boolean dropsHead() {
        return values.getOrDefault(PolicyKey.OVERFLOW, "drop-head").equals("drop-head")
                && (values.containsKey(PolicyKey.MAX_LENGTH) || values.containsKey(PolicyKey.MAX_LENGTH_BYTES));
    }

    private boolean isAtLeastOnce() {
        return values.containsKey(PolicyKey.DEAD_LETTER_EXCHANGE)
                && "at-least-once".equals(values.get(PolicyKey.DEAD_LETTER_STRATEGY));
    }
}
