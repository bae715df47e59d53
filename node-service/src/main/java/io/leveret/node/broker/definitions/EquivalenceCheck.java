package io.leveret.node.broker.definitions;

import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.message.FieldTableCodec;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares a repeated declaration with the existing object. Only arguments that change behaviour count. Numbers are
 * equal if their values are, whatever their width.
 */
public final class EquivalenceCheck {
    private static final String QUEUE_TYPE = "x-queue-type";
    private static final String CLASSIC = "classic";

    private static final List<String> QUEUE_ARGUMENTS = List.of(
            "x-expires",
            "x-message-ttl",
            "x-dead-letter-exchange",
            "x-dead-letter-routing-key",
            "x-dead-letter-strategy",
            "x-max-length",
            "x-max-length-bytes",
            "x-max-in-memory-length",
            "x-max-in-memory-bytes",
            "x-max-priority",
            "x-overflow",
            "x-queue-mode",
            "x-queue-version",
            "x-single-active-consumer",
            QUEUE_TYPE,
            "x-quorum-initial-group-size",
            "x-queue-leader-locator",
            "x-queue-master-locator",
            "x-delivery-limit");

    private static final Set<String> NOT_FOR_CLASSIC_QUEUES = Set.of(
            "x-delivery-limit",
            "x-initial-cluster-size",
            "x-max-age",
            "x-max-in-memory-bytes",
            "x-max-in-memory-length",
            "x-queue-leader-locator",
            "x-quorum-initial-group-size",
            "x-stream-max-segment-size-bytes");
    private static final Set<String> NOT_FOR_QUORUM_QUEUES = Set.of(
            "x-initial-cluster-size",
            "x-max-age",
            "x-max-priority",
            "x-queue-master-locator",
            "x-queue-mode",
            "x-queue-version",
            "x-stream-max-segment-size-bytes");

    private EquivalenceCheck() {}

    /** The arguments that only other types of queues have. */
    public static Set<String> foreignArguments(boolean isQuorum) {
        return isQuorum ? NOT_FOR_QUORUM_QUEUES : NOT_FOR_CLASSIC_QUEUES;
    }

    /** The first difference as the text of a 406 error; null if the declaration fits. The owner is not compared. */
    public static @Nullable String difference(QueueDefinition current, QueueDefinition asked) {
        String what = " for queue " + current.name();
        String difference = flag("durable", what, current.isDurable(), asked.isDurable());
        if (difference == null) {
            difference = flag("auto_delete", what, current.isAutoDelete(), asked.isAutoDelete());
        }
        for (int i = 0; difference == null && i < QUEUE_ARGUMENTS.size(); i++) {
            if (!foreignArguments(current.isQuorum()).contains(QUEUE_ARGUMENTS.get(i))) {
                difference = argument(QUEUE_ARGUMENTS.get(i), what, current.arguments(), asked.arguments());
            }
        }
        return difference;
    }

    /** The first difference as the text of a 406 error; null if the declaration fits. */
    public static @Nullable String difference(ExchangeDefinition current, ExchangeDefinition asked) {
        String what = " for exchange " + current.name();
        if (!current.type().equals(asked.type())) {
            return sentence("type", what, asked.type(), current.type());
        }
        String difference = flag("durable", what, current.isDurable(), asked.isDurable());
        if (difference == null) {
            difference = flag("auto_delete", what, current.isAutoDelete(), asked.isAutoDelete());
        }
        if (difference == null) {
            difference = flag("internal", what, current.isInternal(), asked.isInternal());
        }
        return difference != null
                ? difference
                : argument("alternate-exchange", what, current.arguments(), asked.arguments());
    }

    private static @Nullable String flag(String name, String what, boolean current, boolean asked) {
        return current == asked ? null : sentence(name, what, Boolean.toString(asked), Boolean.toString(current));
    }

    private static String sentence(String name, String what, String asked, String current) {
        return "inequivalent arg '" + name + "'" + what + ": received '" + asked + "' but current is '" + current + "'";
    }

    private static @Nullable String argument(
            String name, String what, Map<String, Object> current, Map<String, Object> asked) {
        Object now = current.get(name);
        Object then = asked.get(name);
        if (isSame(now, then) || isSameType(name, now, then)) {
            return null;
        }
        if (now != null && then != null) {
            return sentence(name, what, text(then), text(now));
        }
        return "inequivalent arg '" + name + "'" + what + ": received " + described(then) + " but current is "
                + described(now);
    }

    private static String described(@Nullable Object value) {
        return value == null
                ? "none"
                : "the value '" + text(value) + "' of type '" + FieldTableCodec.typeName(value) + "'";
    }

    /** The metadata keep a refusal, so its text has nothing that differs between nodes: no address and no time zone. */
    private static String text(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        } else if (value instanceof Date time) {
            return time.toInstant().toString();
        } else if (value instanceof List<?> list) {
            return list.stream().map(EquivalenceCheck::text).toList().toString();
        } else if (value instanceof Map<?, ?> table) {
            Map<String, String> sorted = new TreeMap<>();
            table.forEach((key, each) -> sorted.put(String.valueOf(key), text(each)));
            return sorted.toString();
        }
        return String.valueOf(value);
    }

    private static boolean isSame(@Nullable Object a, @Nullable Object b) {
        if (isInteger(a) && isInteger(b)) {
            return ((Number) Objects.requireNonNull(a)).longValue() == ((Number) Objects.requireNonNull(b)).longValue();
        }
        return Objects.deepEquals(a, b);
    }

    /** A missing x-queue-type means classic. */
    private static boolean isSameType(String name, @Nullable Object a, @Nullable Object b) {
        return name.equals(QUEUE_TYPE)
                && Objects.requireNonNullElse(a, CLASSIC).equals(Objects.requireNonNullElse(b, CLASSIC));
    }

    private static boolean isInteger(@Nullable Object value) {
        return value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte;
    }
}
