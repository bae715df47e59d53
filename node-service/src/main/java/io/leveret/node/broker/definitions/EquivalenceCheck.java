package io.leveret.node.broker.definitions;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.message.FieldTableCodec;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares a redeclaration with the existing object. Only arguments that affect behaviour are compared, and integers
 * are compared by value, regardless of their width.
 */
public final class EquivalenceCheck {

    private static final List<PolicyKey> QUEUE_ARGUMENTS =
            PolicyKey.matching(key -> key.has(PolicyKey.Trait.ARGUMENT) || key.has(PolicyKey.Trait.ARGUMENT_ONLY));

    private EquivalenceCheck() {}

    /** Returns the first difference as the text of a 406 error, or null if there is none. The owner is not compared. */
    public static @Nullable String findDifference(QueueDefinition current, QueueDefinition requested) {
        String suffix = " for queue " + current.name();
        String diff = compareFlag("durable", suffix, current.isDurable(), requested.isDurable());
        if (diff == null) {
            diff = compareFlag("auto_delete", suffix, current.isAutoDelete(), requested.isAutoDelete());
        }
        for (int i = 0; diff == null && i < QUEUE_ARGUMENTS.size(); i++) {
            PolicyKey key = QUEUE_ARGUMENTS.get(i);
            if (current.type().isCoveredBy(key.appliesTo())) {
                diff = compareArg(key.argument(), suffix, current.arguments(), requested.arguments());
            }
        }
        return diff;
    }

    /** Returns the first difference as the text of a 406 error, or null if there is none. */
    public static @Nullable String findDifference(ExchangeDefinition current, ExchangeDefinition requested) {
        String suffix = " for exchange " + current.name();
        if (!current.type().equals(requested.type())) {
            return mismatch("type", suffix, requested.type(), current.type());
        }
        String diff = compareFlag("durable", suffix, current.isDurable(), requested.isDurable());
        if (diff == null) {
            diff = compareFlag("auto_delete", suffix, current.isAutoDelete(), requested.isAutoDelete());
        }
        if (diff == null) {
            diff = compareFlag("internal", suffix, current.isInternal(), requested.isInternal());
        }
        return diff != null
                ? diff
                : compareArg(PolicyKey.ALTERNATE_EXCHANGE.key(), suffix, current.arguments(), requested.arguments());
    }

    private static @Nullable String compareFlag(String name, String suffix, boolean current, boolean requested) {
        return current == requested
                ? null
                : mismatch(name, suffix, Boolean.toString(requested), Boolean.toString(current));
    }

    private static String mismatch(String name, String suffix, String requested, String current) {
        return "inequivalent arg '" + name + "'" + suffix + ": received '" + requested + "' but current is '" + current
                + "'";
    }

    private static @Nullable String compareArg(
            String name, String suffix, Map<String, Object> current, Map<String, Object> requested) {
        Object currentValue = current.get(name);
        Object requestedValue = requested.get(name);
        if (isSame(currentValue, requestedValue) || isSameQueueType(name, currentValue, requestedValue)) {
            return null;
        }
        if (currentValue != null && requestedValue != null) {
            return mismatch(name, suffix, format(requestedValue), format(currentValue));
        }
        return "inequivalent arg '" + name + "'" + suffix + ": received " + describe(requestedValue)
                + " but current is " + describe(currentValue);
    }

    private static String describe(@Nullable Object value) {
        return value == null
                ? "none"
                : "the value '" + format(value) + "' of type '" + FieldTableCodec.typeName(value) + "'";
    }

    /** Formats a value independently of JVM and time zone, because the text ends up in the replicated metadata. */
    private static String format(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        } else if (value instanceof Date time) {
            return time.toInstant().toString();
        } else if (value instanceof List<?> list) {
            return list.stream().map(EquivalenceCheck::format).toList().toString();
        } else if (value instanceof Map<?, ?> table) {
            Map<String, String> sorted = new TreeMap<>();
            table.forEach((key, element) -> sorted.put(String.valueOf(key), format(element)));
            return sorted.toString();
        }
        return String.valueOf(value);
    }

    private static boolean isSame(@Nullable Object a, @Nullable Object b) {
        if (FieldTableCodec.isInteger(a) && FieldTableCodec.isInteger(b)) {
            return ((Number) Objects.requireNonNull(a)).longValue() == ((Number) Objects.requireNonNull(b)).longValue();
        }
        return Objects.deepEquals(a, b);
    }

    private static boolean isSameQueueType(String name, @Nullable Object a, @Nullable Object b) {
        return name.equals(QueueType.ARGUMENT) && isClassic(a) && isClassic(b);
    }

    /** A missing x-queue-type means classic, as does "undefined", which early releases stored. */
    private static boolean isClassic(@Nullable Object type) {
        return type == null || QueueType.UNDEFINED.equals(type) || QueueType.CLASSIC.hasKeyword(type);
    }
}
