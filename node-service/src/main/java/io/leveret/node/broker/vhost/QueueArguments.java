package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EquivalenceCheck;
import io.leveret.node.broker.message.FieldTableCodec;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a queue's x-arguments, checked when it is created. Unknown arguments are kept and have no effect. Pure.
 */
final class QueueArguments {
    private static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";
    /** The longest x-expires and x-message-ttl, in milliseconds: ten years. */
    private static final long MILLIS_MAX = 315_360_000_000L;

    private static final long PRIORITY_MAX = 255;

    private static final Map<String, Rule> RULES = rules();

    private QueueArguments() {}

    /** What is wrong with a queue that is to be created, as a sentence; empty if it can be. */
    static Optional<String> fault(QueueDefinition queue) {
        return fault(queue.name(), queue.arguments()).or(() -> quorumFault(queue));
    }

    private static Optional<String> quorumFault(QueueDefinition queue) {
        if (!queue.isQuorum()) {
            return Optional.empty();
        }
        String property = queue.isExclusive() ? "exclusive-owner" : !queue.isDurable() ? "non-durable" : "";
        return property.isEmpty()
                ? Optional.empty()
                : Optional.of("invalid property '" + property + "' for queue " + queue.name());
    }

    /** What is wrong with the arguments, as a sentence; empty if they are valid. */
    static Optional<String> fault(QueueName queue, Map<String, ? extends @Nullable Object> arguments) {
        if (arguments.containsKey(DelayQueue.MARK)) {
            return Optional.of(
                    "invalid arg '" + DelayQueue.MARK + "' for queue " + queue + ": only the broker sets it");
        }
        Optional<String> other = ofOtherType(queue, arguments);
        if (other.isPresent()) {
            return other;
        }
        if (arguments.containsKey(DEAD_LETTER_EXCHANGE) && !(arguments.get(DEAD_LETTER_EXCHANGE) instanceof String)) {
            return Optional.of("invalid type '" + FieldTableCodec.typeName(arguments.get(DEAD_LETTER_EXCHANGE))
                    + "' for arg '" + DEAD_LETTER_EXCHANGE + "' in queue " + queue);
        }
        Optional<String> tooLong = tooLong(arguments.get(DEAD_LETTER_EXCHANGE));
        if (tooLong.isPresent()) {
            return tooLong.map(what -> "invalid arg '" + DEAD_LETTER_EXCHANGE + "' for queue " + queue + ": " + what);
        }
        for (Map.Entry<String, Rule> each : RULES.entrySet()) {
            if (arguments.containsKey(each.getKey())) {
                Optional<String> fault = each.getValue().fault(arguments.get(each.getKey()), arguments);
                if (fault.isPresent()) {
                    return fault.map(what -> "invalid arg '" + each.getKey() + "' for queue " + queue + ": " + what);
                }
            }
        }
        return Optional.empty();
    }

    /** An argument that this type of queue does not have would have no effect, so it is refused. */
    private static Optional<String> ofOtherType(QueueName queue, Map<String, ? extends @Nullable Object> arguments) {
        Object type = arguments.get("x-queue-type");
        boolean isQuorum = "quorum".equals(type);
        if (type != null && !isQuorum && !type.equals("classic")) {
            return Optional.empty(); // the type itself is wrong
        }
        return arguments.keySet().stream()
                .filter(EquivalenceCheck.foreignArguments(isQuorum)::contains)
                .sorted()
                .findFirst()
                .map(name -> "invalid arg '" + name + "' for queue " + queue + " of queue type rabbit_"
                        + (isQuorum ? "quorum" : "classic") + "_queue");
    }

    private static Map<String, Rule> rules() {
        Map<String, Rule> rules = new LinkedHashMap<>();
        rules.put(
                "x-expires",
                (value, all) -> integer(value).or(() -> {
                    long millis = asLong(value);
                    return millis == 0 ? Optional.of("{value_zero,0}") : range(millis, MILLIS_MAX, "value_too_large");
                }));
        rules.put("x-message-ttl", numberUpTo(MILLIS_MAX, "value_too_large"));
        rules.put(
                "x-dead-letter-routing-key",
                (value, all) -> text(value)
                        .or(() -> tooLong(value))
                        .or(() -> all.containsKey(DEAD_LETTER_EXCHANGE)
                                ? Optional.empty()
                                : Optional.of("routing_key_but_no_dlx_defined")));
        rules.put(
                "x-dead-letter-strategy",
                (value, all) -> text(value)
                        .or(() -> List.of("at-most-once", "at-least-once").contains(value)
                                ? Optional.empty()
                                : Optional.of("invalid_dlx_strategy")));
        List.of("x-max-length", "x-max-length-bytes", "x-max-in-memory-length", "x-max-in-memory-bytes")
                .forEach(name -> rules.put(name, numberUpTo(Long.MAX_VALUE, "")));
        rules.put("x-max-priority", numberUpTo(PRIORITY_MAX, "max_value_exceeded"));
        rules.put(
                "x-overflow",
                (value, all) -> text(value)
                        .or(() -> List.of("drop-head", "reject-publish", "reject-publish-dlx")
                                        .contains(value)
                                ? Optional.empty()
                                : Optional.of("invalid_overflow")));
        rules.put("x-queue-mode", wordOf("queue mode", "default", "lazy"));
        rules.put(
                "x-queue-version",
                (value, all) -> integer(value).or(() -> {
                    long version = asLong(value);
                    return version == 1 || version == 2
                            ? Optional.empty()
                            : Optional.of("\"unsupported queue version '" + version + "'\"");
                }));
        rules.put(
                "x-single-active-consumer",
                (value, all) -> value instanceof Boolean ? Optional.empty() : unacceptable(value));
        rules.put("x-queue-master-locator", wordOf("queue leader locator", "client-local", "min-masters", "random"));
        rules.put(
                "x-queue-leader-locator",
                wordOf("queue leader locator", "client-local", "balanced", "least-leaders", "random"));
        rules.put("x-queue-type", wordOf("queue type", "classic", "quorum"));
        rules.put("x-consumer-timeout", numberUpTo(Long.MAX_VALUE, ""));
        rules.put("x-delivery-limit", numberUpTo(Long.MAX_VALUE, ""));
        rules.put(
                "x-quorum-initial-group-size",
                (value, all) -> integer(value)
                        .or(() -> asLong(value) == 0
                                ? Optional.of("{value_zero,0}")
                                : range(asLong(value), Long.MAX_VALUE, "")));
        return rules;
    }

    /** Converts a value that {@code integer} has accepted. */
    private static long asLong(@Nullable Object value) {
        return value instanceof Number number ? number.longValue() : 0;
    }

    private static Rule numberUpTo(long most, String beyond) {
        return (value, all) -> integer(value).or(() -> range(asLong(value), most, beyond));
    }

    private static Rule wordOf(String what, String... words) {
        return (value, all) -> text(value)
                .or(() -> List.of(words).contains(value)
                        ? Optional.empty()
                        : Optional.of("\"unsupported " + what + " '" + value + "'\""));
    }

    private static Optional<String> integer(@Nullable Object value) {
        return value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte
                ? Optional.empty()
                : Optional.of("\"expected integer, got " + FieldTableCodec.typeName(value) + "\"");
    }

    private static Optional<String> text(@Nullable Object value) {
        return value instanceof String ? Optional.empty() : unacceptable(value);
    }

    /** Exchanges and routing keys are short strings. */
    private static Optional<String> tooLong(@Nullable Object value) {
        return value instanceof String text && !ShortString.fits(text)
                ? Optional.of("{value_too_long," + text.getBytes(StandardCharsets.UTF_8).length + "}")
                : Optional.empty();
    }

    private static Optional<String> unacceptable(@Nullable Object value) {
        return Optional.of("{unacceptable_type," + FieldTableCodec.typeName(value) + "}");
    }

    private static Optional<String> range(long number, long most, String beyond) {
        if (number < 0) {
            return Optional.of("{value_negative," + number + "}");
        }
        return number > most ? Optional.of("{" + beyond + "," + number + "}") : Optional.empty();
    }

    /** The rule of one argument. */
    @FunctionalInterface
    private interface Rule {
        Optional<String> fault(@Nullable Object value, Map<String, ? extends @Nullable Object> all);
    }
}
