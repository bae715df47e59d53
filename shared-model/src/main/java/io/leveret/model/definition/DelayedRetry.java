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

    private static final List<String> TYPES = List.of(DISABLED, "all", "failed", "returned");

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
        if (!(value(PolicyKeys.DELAYED_RETRY_TYPE, arguments, policy) instanceof String type)
                || type.equals(DISABLED)
                || !(value(PolicyKeys.DELAYED_RETRY_MIN, arguments, policy) instanceof Number min)) {
            return null;
        }
        double multiplier = value(PolicyKeys.DELAYED_RETRY_MULTIPLIER, arguments, policy) instanceof Number factor
                ? factor.doubleValue()
                : LINEAR;
        long defaultMax = multiplier == LINEAR ? min.longValue() : MAX_DELAY_MILLIS;
        return new DelayedRetry(
                Type.valueOf(type.toUpperCase(Locale.ROOT)),
                min.longValue(),
                value(PolicyKeys.DELAYED_RETRY_MAX, arguments, policy) instanceof Number max
                        ? max.longValue()
                        : defaultMax,
                multiplier);
    }

    /** Whether the queue has a retry type, even {@link #DISABLED}. A classic queue then obeys a delivery limit. */
    public static boolean isTypeSet(Map<String, Object> arguments, Map<String, Object> policy) {
        return value(PolicyKeys.DELAYED_RETRY_TYPE, arguments, policy) != null;
    }

    /** Whether a policy has a retry type, which earlier releases neither obey nor consider when they match it. */
    public static boolean needsFeatureFlag(PolicyDefinition policy) {
        return policy.definition().containsKey(PolicyKeys.DELAYED_RETRY_TYPE);
    }

    private static @Nullable Object value(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        String name = PolicyPrecedence.ARGUMENT_PREFIX + key;
        Object argument = parse(arguments.get(name));
        Object value = argument != null && isValid(key, argument)
                ? PolicyPrecedence.value(key, Map.of(name, argument), policy)
                : policy.get(key);
        return value != null && isValid(key, value) ? value : null;
    }

    /** Converts a number that was given as a string, as annotations and STOMP headers do. */
    private static @Nullable Object parse(@Nullable Object argument) {
        if (argument instanceof String text && text.matches("\\d{1,18}")) {
            return Long.valueOf(text);
        } else if (argument instanceof String text && text.matches("\\d{1,3}\\.\\d{1,15}")) {
            return Double.valueOf(text);
        }
        return argument;
    }

    /** Whether the value is valid for one of the {@link PolicyKeys#DELAYED_RETRY} keys. */
    static boolean isValid(String key, @Nullable Object value) {
        if (key.equals(PolicyKeys.DELAYED_RETRY_TYPE)) {
            return value instanceof String type && TYPES.contains(type);
        }
        double number = value instanceof Number given ? given.doubleValue() : 0;
        return key.equals(PolicyKeys.DELAYED_RETRY_MULTIPLIER)
                ? number >= 1 && number <= MAX_MULTIPLIER
                : number >= 1 && number <= MAX_DELAY_MILLIS && number == Math.rint(number);
    }

    /** Describes the valid values of a key. */
    static String expectation(String key) {
        return switch (key) {
            case PolicyKeys.DELAYED_RETRY_TYPE -> "one of " + String.join(", ", TYPES);
            case PolicyKeys.DELAYED_RETRY_MULTIPLIER -> "a number from 1 to " + MAX_MULTIPLIER;
            default -> "a whole number of milliseconds from 1 to " + MAX_DELAY_MILLIS;
        };
    }

    /** Returns a warning for each retry setting of a queue that is invalid or incomplete. They quote no values. */
    public static List<String> warnings(Map<String, Object> arguments, Map<String, Object> policy) {
        List<String> warnings = new ArrayList<>();
        Object type = value(PolicyKeys.DELAYED_RETRY_TYPE, arguments, policy);
        for (String key : PolicyKeys.DELAYED_RETRY) {
            String name = PolicyPrecedence.ARGUMENT_PREFIX + key;
            if (arguments.containsKey(name) && !isValid(key, parse(arguments.get(name)))) {
                warnings.add(IneffectiveSettings.warning(name, "it is not " + expectation(key)));
            } else if (arguments.containsKey(name) && type == null) {
                warnings.add(IneffectiveSettings.warning(name, "the queue has no " + PolicyKeys.DELAYED_RETRY_TYPE));
            }
        }
        DelayedRetry retry = of(arguments, policy);
        if (retry == null && type != null && !type.equals(DISABLED)) {
            String prefix = policy.containsKey(PolicyKeys.DELAYED_RETRY_TYPE) ? "" : PolicyPrecedence.ARGUMENT_PREFIX;
            warnings.add(IneffectiveSettings.warning(
                    prefix + PolicyKeys.DELAYED_RETRY_TYPE, "the queue has no " + PolicyKeys.DELAYED_RETRY_MIN));
        } else if (retry != null && retry.maxMillis < retry.minMillis) {
            warnings.add(IneffectiveSettings.warning(
                    PolicyKeys.DELAYED_RETRY_MIN, PolicyKeys.DELAYED_RETRY_MAX + " is lower"));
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
