package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.definition.PolicyValueType.Kind;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.message.FieldTableCodec;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates a queue's x-arguments when it is created. Unknown arguments are kept and have no effect. Deterministic. */
final class QueueArguments {
    private static final String DLX_ARGUMENT = PolicyKey.DEAD_LETTER_EXCHANGE.argument();
    private static final String LOCATOR_ARGUMENT = PolicyKey.QUEUE_LEADER_LOCATOR.argument();

    /** The error names the first invalid argument. These are checked after all others. */
    private static final List<PolicyKey> CHECKED_LAST = List.of(
            PolicyKey.QUEUE_TYPE,
            PolicyKey.CONSUMER_TIMEOUT,
            PolicyKey.DELIVERY_LIMIT,
            PolicyKey.QUORUM_INITIAL_GROUP_SIZE);

    private static final List<PolicyKey> VALIDATED = Stream.of(PolicyKey.values())
            .filter(key -> key.hasArgument() && !key.has(Trait.LENIENT_ARGUMENT) && key.appliesTo() != ApplyTo.STREAMS)
            .sorted(Comparator.comparingInt(CHECKED_LAST::indexOf))
            .toList();

    private QueueArguments() {}

    static boolean hasLenientArguments(QueueDefinition queue) {
        return queue.arguments().keySet().stream()
                .map(PolicyKey::ofArgument)
                .anyMatch(key -> key != null && key.has(Trait.LENIENT_ARGUMENT));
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
        return Stream.concat(Stream.of(PolicyKey.DEAD_LETTER_EXCHANGE), VALIDATED.stream())
                .filter(key -> args.containsKey(key.argument()))
                .flatMap(key -> checkValue(key, args).stream()
                        .map(detail -> "invalid arg '" + key.argument() + "' for queue " + queue + ": " + detail))
                .findFirst();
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

    private static Optional<String> checkValue(PolicyKey key, Map<String, ? extends @Nullable Object> args) {
        Object value = args.get(key.argument());
        if (!key.argumentType().accepts(value instanceof Byte small ? Long.valueOf(small) : value)) {
            return Optional.of(formatError(key, value));
        }
        boolean lacksExchange = key == PolicyKey.DEAD_LETTER_ROUTING_KEY && !args.containsKey(DLX_ARGUMENT);
        return lacksExchange ? Optional.of("routing_key_but_no_dlx_defined") : Optional.empty();
    }

    /** Returns RabbitMQ's error for an invalid value. */
    private static String formatError(PolicyKey key, @Nullable Object value) {
        Kind kind = key.argumentType().kind();
        if (kind == Kind.INTEGER) {
            return value instanceof Number number && FieldTableCodec.isInteger(number)
                    ? formatRangeError(key, number.longValue())
                    : "\"expected integer, got " + FieldTableCodec.typeName(value) + "\"";
        } else if (kind == Kind.BOOLEAN || !(value instanceof String)) {
            return "{unacceptable_type," + FieldTableCodec.typeName(value) + "}";
        } else if (kind == Kind.NAME) {
            return "{value_too_long," + value.toString().getBytes(StandardCharsets.UTF_8).length + "}";
        }
        return switch (key) {
            case DEAD_LETTER_STRATEGY -> "invalid_dlx_strategy";
            case OVERFLOW -> "invalid_overflow";
            case QUEUE_MASTER_LOCATOR -> formatUnsupported(PolicyKey.QUEUE_LEADER_LOCATOR, value);
            default -> formatUnsupported(key, value);
        };
    }

    private static String formatRangeError(PolicyKey key, long value) {
        if (key == PolicyKey.QUEUE_VERSION) {
            return formatUnsupported(key, value);
        } else if (value > key.argumentType().max()) {
            return (key == PolicyKey.MAX_PRIORITY ? "{max_value_exceeded," : "{value_too_large,") + value + "}";
        }
        return value > 0
                ? formatUnsupported(key, value)
                : (value == 0 ? "{value_zero," : "{value_negative,") + value + "}";
    }

    private static String formatUnsupported(PolicyKey key, Object value) {
        return "\"unsupported " + key.key().replace('-', ' ') + " '" + value + "'\"";
    }
}
