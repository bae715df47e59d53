package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.definition.DelayedRetry;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.broker.queue.Deduplication;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates a queue's x-arguments when it is created. Unknown arguments are kept and have no effect. Deterministic. */
final class QueueArguments {
    private static final String DLX_ARGUMENT = "x-dead-letter-exchange";
    private static final String LOCATOR_ARGUMENT = "x-queue-leader-locator";
    /** Maximum value of x-expires and x-message-ttl, in milliseconds: ten years. */
    private static final long MAX_TTL_MILLIS = 315_360_000_000L;

    private static final long MAX_PRIORITY = 255;

    private static final Map<String, Rule> RULES = rules();

    /**
     * Not validated, because releases that ignored these arguments accepted any value. {@link Deduplication#warnings}
     * and {@link DelayedRetry#warnings} report invalid values.
     */
    private static final List<String> LENIENT_ARGUMENTS = Stream.concat(
                    Deduplication.ARGUMENTS.stream(),
                    PolicyKeys.DELAYED_RETRY.stream().map(key -> "x-" + key))
            .toList();

    private QueueArguments() {}

    static boolean isKnown(String argument) {
        return argument.equals(DLX_ARGUMENT) || RULES.containsKey(argument) || LENIENT_ARGUMENTS.contains(argument);
    }

    static boolean hasLenientArguments(QueueDefinition queue) {
        return LENIENT_ARGUMENTS.stream().anyMatch(queue.arguments()::containsKey);
    }

    /** Returns an error message if the queue cannot be created. */
    static Optional<String> validate(QueueDefinition queue) {
        return validate(queue.name(), queue.arguments()).or(() -> validateProperties(queue));
    }

    private static Optional<String> validateProperties(QueueDefinition queue) {
        if (!queue.type().replicatesByMajority()) {
            return Optional.empty();
        }
        String property = queue.isExclusive() ? "exclusive-owner" : !queue.isDurable() ? "non-durable" : "";
        return property.isEmpty()
                ? Optional.empty()
                : Optional.of("invalid property '" + property + "' for queue " + queue.name());
    }

    /** Returns an error message if the arguments are invalid. */
    static Optional<String> validate(QueueName queue, Map<String, ? extends @Nullable Object> args) {
        if (args.containsKey(DelayQueue.MARKER_ARGUMENT)) {
            return Optional.of("invalid arg '" + DelayQueue.MARKER_ARGUMENT + "' for queue " + queue
                    + ": only the broker sets it");
        }
        Optional<String> typeError = checkQueueType(queue, args);
        if (typeError.isPresent()) {
            return typeError;
        }
        if (args.containsKey(DLX_ARGUMENT) && !(args.get(DLX_ARGUMENT) instanceof String)) {
            return Optional.of("invalid type '" + FieldTableCodec.typeName(args.get(DLX_ARGUMENT)) + "' for arg '"
                    + DLX_ARGUMENT + "' in queue " + queue);
        }
        Optional<String> tooLong = checkLength(args.get(DLX_ARGUMENT));
        if (tooLong.isPresent()) {
            return tooLong.map(detail -> "invalid arg '" + DLX_ARGUMENT + "' for queue " + queue + ": " + detail);
        }
        for (Map.Entry<String, Rule> entry : RULES.entrySet()) {
            if (args.containsKey(entry.getKey())) {
                Optional<String> error = entry.getValue().validate(args.get(entry.getKey()), args);
                if (error.isPresent()) {
                    return error.map(
                            detail -> "invalid arg '" + entry.getKey() + "' for queue " + queue + ": " + detail);
                }
            }
        }
        return Optional.empty();
    }

    /** Rejects arguments that this queue type does not support, because they would have no effect. */
    private static Optional<String> checkQueueType(QueueName queue, Map<String, ? extends @Nullable Object> args) {
        Object keyword = args.get(QueueType.ARGUMENT);
        QueueType type = QueueType.of(keyword);
        if (keyword != null && !type.hasKeyword(keyword)) {
            return Optional.empty(); // an invalid x-queue-type is reported by a later check
        }
        return type.inapplicableArgumentsOf(args).stream()
                .filter(name -> !name.equals(LOCATOR_ARGUMENT)) // applies to every type, as in RabbitMQ 4
                .sorted()
                .findFirst()
                .map(name -> "invalid arg '" + name + "' for queue " + queue + " of queue type " + type.moduleName());
    }

    private static Map<String, Rule> rules() {
        Map<String, Rule> rules = new LinkedHashMap<>();
        rules.put(
                "x-expires",
                (value, args) -> checkInteger(value).or(() -> {
                    long millis = asLong(value);
                    return millis == 0
                            ? Optional.of("{value_zero,0}")
                            : checkRange(millis, MAX_TTL_MILLIS, "value_too_large");
                }));
        rules.put("x-message-ttl", numberUpTo(MAX_TTL_MILLIS, "value_too_large"));
        rules.put(
                "x-dead-letter-routing-key",
                (value, args) -> checkString(value)
                        .or(() -> checkLength(value))
                        .or(() -> args.containsKey(DLX_ARGUMENT)
                                ? Optional.empty()
                                : Optional.of("routing_key_but_no_dlx_defined")));
        rules.put("x-dead-letter-strategy", oneOfOrError("invalid_dlx_strategy", "at-most-once", "at-least-once"));
        List.of("x-max-length", "x-max-length-bytes", "x-max-in-memory-length", "x-max-in-memory-bytes")
                .forEach(name -> rules.put(name, numberUpTo(Long.MAX_VALUE, "")));
        rules.put("x-max-priority", numberUpTo(MAX_PRIORITY, "max_value_exceeded"));
        rules.put("x-overflow", oneOfOrError("invalid_overflow", "drop-head", "reject-publish", "reject-publish-dlx"));
        rules.put("x-queue-mode", oneOf("queue mode", "default", "lazy"));
        rules.put(
                "x-queue-version",
                (value, args) -> checkInteger(value).or(() -> {
                    long version = asLong(value);
                    return version == 1 || version == 2
                            ? Optional.empty()
                            : Optional.of("\"unsupported queue version '" + version + "'\"");
                }));
        rules.put(
                "x-single-active-consumer",
                (value, args) -> value instanceof Boolean ? Optional.empty() : unacceptableType(value));
        rules.put("x-queue-master-locator", oneOf("queue leader locator", "client-local", "min-masters", "random"));
        rules.put(
                LOCATOR_ARGUMENT, oneOf("queue leader locator", "client-local", "balanced", "least-leaders", "random"));
        rules.put(QueueType.ARGUMENT, oneOf("queue type", QueueType.keywords().toArray(String[]::new)));
        rules.put("x-consumer-timeout", numberUpTo(Long.MAX_VALUE, ""));
        rules.put(
                "x-delivery-limit",
                (value, args) -> checkInteger(value)
                        .or(() -> asLong(value) == PolicyKeys.NO_DELIVERY_LIMIT
                                ? Optional.empty()
                                : checkRange(asLong(value), Long.MAX_VALUE, "")));
        rules.put(
                "x-quorum-initial-group-size",
                (value, args) -> checkInteger(value)
                        .or(() -> asLong(value) == 0
                                ? Optional.of("{value_zero,0}")
                                : checkRange(asLong(value), Long.MAX_VALUE, "")));
        return rules;
    }

    /** Converts a value that has been validated as an integer. */
    private static long asLong(@Nullable Object value) {
        return value instanceof Number number ? number.longValue() : 0;
    }

    private static Rule numberUpTo(long max, String errorTag) {
        return (value, args) -> checkInteger(value).or(() -> checkRange(asLong(value), max, errorTag));
    }

    private static Rule oneOf(String label, String... allowedValues) {
        return (value, args) -> checkString(value)
                .or(() -> List.of(allowedValues).contains(value)
                        ? Optional.empty()
                        : Optional.of("\"unsupported " + label + " '" + value + "'\""));
    }

    private static Rule oneOfOrError(String error, String... allowedValues) {
        return (value, args) -> checkString(value)
                .or(() -> List.of(allowedValues).contains(value) ? Optional.empty() : Optional.of(error));
    }

    private static Optional<String> checkInteger(@Nullable Object value) {
        return FieldTableCodec.isInteger(value)
                ? Optional.empty()
                : Optional.of("\"expected integer, got " + FieldTableCodec.typeName(value) + "\"");
    }

    private static Optional<String> checkString(@Nullable Object value) {
        return value instanceof String ? Optional.empty() : unacceptableType(value);
    }

    /** Checks that an exchange name or routing key fits in a short string. */
    private static Optional<String> checkLength(@Nullable Object value) {
        return value instanceof String text && !ShortString.fits(text)
                ? Optional.of("{value_too_long," + text.getBytes(StandardCharsets.UTF_8).length + "}")
                : Optional.empty();
    }

    private static Optional<String> unacceptableType(@Nullable Object value) {
        return Optional.of("{unacceptable_type," + FieldTableCodec.typeName(value) + "}");
    }

    private static Optional<String> checkRange(long number, long max, String errorTag) {
        if (number < 0) {
            return Optional.of("{value_negative," + number + "}");
        }
        return number > max ? Optional.of("{" + errorTag + "," + number + "}") : Optional.empty();
    }

    /** Validates one argument, returning an error message if it is invalid. */
    @FunctionalInterface
    private interface Rule {
        Optional<String> validate(@Nullable Object value, Map<String, ? extends @Nullable Object> args);
    }
}
