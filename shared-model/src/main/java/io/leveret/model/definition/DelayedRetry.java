package io.leveret.model.definition;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How long a queue holds back a requeued message. The keys are those of RabbitMQ 4.3, plus a multiplier. Earlier
 * releases accepted the arguments with any value, so an invalid one is ignored and {@linkplain #warnings reported}.
 *
 * @param multiplier the factor by which each delay exceeds the previous one, or {@link #LINEAR}
 */
public record DelayedRetry(Type type, long minMillis, long maxMillis, double multiplier) {
    /** The value of {@link #multiplier} if each delay exceeds the previous one by {@link #minMillis}. */
    public static final double LINEAR = 0;

    /** Ten years, as for a TTL. */
    public static final long MAX_DELAY_MILLIS = 315_360_000_000L;

    public static final int MAX_MULTIPLIER = 100;

    /** The value of {@code delayed-retry-type} that delays nothing. */
    public static final String DISABLED = "disabled";

    static final List<PolicyKey> KEYS = PolicyKey.matching(key -> key.key().startsWith("delayed-retry-"));

    /** Selects the requeues that are delayed. All of them are counted. */
    public enum Type {
        ALL,
        /** A basic.reject, or the loss of a consumer. */
        FAILED,
        /** A basic.nack, a basic.recover, or a consumer timeout. */
        RETURNED
    }

    /** Returns the settings of a queue with these arguments and merged policies, or null if it delays nothing. */
    public static @Nullable DelayedRetry of(Map<String, Object> arguments, Map<String, Object> policy) {
        return of(ResolvedSettings.of(arguments, policy));
    }

    /** Returns the settings of a queue, or null if it delays nothing. */
    public static @Nullable DelayedRetry of(ResolvedSettings settings) {
        String type = settings.string(PolicyKey.DELAYED_RETRY_TYPE);
        if (type == null
                || type.equals(DISABLED)
                || !(settings.value(PolicyKey.DELAYED_RETRY_MIN) instanceof Long min)) {
            return null;
        }
        double multiplier = settings.value(PolicyKey.DELAYED_RETRY_MULTIPLIER) instanceof Number factor
                ? factor.doubleValue()
                : LINEAR;
        return new DelayedRetry(
                Type.valueOf(type.toUpperCase(Locale.ROOT)),
                min,
                settings.number(PolicyKey.DELAYED_RETRY_MAX, multiplier == LINEAR ? min : MAX_DELAY_MILLIS),
                multiplier);
    }

    /** Whether the queue has a retry type, even {@link #DISABLED}. A classic queue then obeys a delivery limit. */
    public static boolean isTypeSet(Map<String, Object> arguments, Map<String, Object> policy) {
        return value(PolicyKey.DELAYED_RETRY_TYPE, arguments, policy) != null;
    }

    /** Whether the messages that a cleanly closing consumer returns count towards the limit and the backoff. */
    public static boolean countsCleanClose(Map<String, Object> arguments, Map<String, Object> policy) {
        return !"explicit".equals(value(PolicyKey.DELIVERY_COUNT_MODE, arguments, policy));
    }

    /** Whether a policy has a retry type, which earlier releases neither obey nor consider when they match it. */
    public static boolean needsFeatureFlag(PolicyDefinition policy) {
        return policy.definition().containsKey(PolicyKey.DELAYED_RETRY_TYPE.key());
    }

    /** Returns the effective value of a retry key, or null. Ignores an invalid argument. */
    public static @Nullable Object value(PolicyKey key, Map<String, Object> arguments, Map<String, Object> policy) {
        return ResolvedSettings.of(arguments, policy).value(key);
    }

    /** Returns a warning for each retry setting of a queue that is invalid or incomplete. They quote no values. */
    public static List<String> warnings(Map<String, Object> arguments, Map<String, Object> policy) {
        List<String> warnings = new ArrayList<>();
        ResolvedSettings settings = ResolvedSettings.of(arguments, policy);
        String type = settings.string(PolicyKey.DELAYED_RETRY_TYPE);
        for (PolicyKey key : KEYS) {
            IneffectiveSettings.checkValue(settings, key).ifPresent(warnings::add);
            if (type == null && arguments.containsKey(key.argument()) && !settings.hasInvalidArgument(key)) {
                warnings.add(IneffectiveSettings.warning(
                        key.argument(), "the queue has no " + PolicyKey.DELAYED_RETRY_TYPE));
            }
        }
        IneffectiveSettings.checkValue(settings, PolicyKey.DELIVERY_COUNT_MODE).ifPresent(warnings::add);
        DelayedRetry retry = of(settings);
        if (retry == null && type != null && !type.equals(DISABLED)) {
            String prefix =
                    policy.containsKey(PolicyKey.DELAYED_RETRY_TYPE.key()) ? "" : PolicyPrecedence.ARGUMENT_PREFIX;
            warnings.add(IneffectiveSettings.warning(
                    prefix + PolicyKey.DELAYED_RETRY_TYPE, "the queue has no " + PolicyKey.DELAYED_RETRY_MIN));
        } else if (retry != null && retry.maxMillis < retry.minMillis) {
            warnings.add(IneffectiveSettings.warning(
                    PolicyKey.DELAYED_RETRY_MIN.key(), PolicyKey.DELAYED_RETRY_MAX + " is lower"));
        }
        return warnings;
    }

    /** Returns the field {@code delayed_retry} of the HTTP API, in RabbitMQ's format. */
    public static String describe(Map<String, Object> arguments, Map<String, Object> policy) {
        DelayedRetry retry = of(arguments, policy);
        if (retry == null) {
            return DISABLED;
        }
        String factor =
                BigDecimal.valueOf(retry.multiplier).stripTrailingZeros().toPlainString();
        return retry.type.name().toLowerCase(Locale.ROOT) + " (min: " + retry.minMillis + "ms"
                + (retry.maxMillis == MAX_DELAY_MILLIS ? "" : ", max: " + retry.maxMillis + "ms")
                + (retry.multiplier == LINEAR ? "" : ", multiplier: " + factor) + ")";
    }

    /** Returns the delay after a message has been requeued {@code count} times, starting at 1. */
    public long delayMillis(long count) {
        double factor = multiplier == LINEAR ? (double) count : StrictMath.pow(multiplier, (double) (count - 1));
        return Math.min(maxMillis, Math.round(minMillis * factor));
    }
}
