package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.FieldTableCodec;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Validates a consumer's arguments. An argument that requests an unsupported feature is rejected, so that no client
 * relies on it. Unknown arguments are kept and have no effect. Deterministic.
 */
final class ConsumerArguments {
    private static final String PRIORITY = "x-priority";
    private static final String CANCEL_ON_FAILOVER = "x-cancel-on-ha-failover";
    private static final String CREDIT = "x-credit";
    private static final String STREAM_PREFIX = "x-stream-";

    private ConsumerArguments() {}

    /** Returns an error message if the arguments are invalid. {@code queue} is only used in that message. */
    static Optional<String> validate(Map<String, ? extends @Nullable Object> arguments, String queue) {
        for (Map.Entry<String, ? extends @Nullable Object> entry : arguments.entrySet()) {
            String error = validate(entry.getKey(), entry.getValue());
            if (!error.isEmpty()) {
                return Optional.of("invalid arg '" + entry.getKey() + "' for queue " + queue + ": " + error);
            }
        }
        return Optional.empty();
    }

    private static String validate(String name, @Nullable Object value) {
        if (name.startsWith(STREAM_PREFIX)) {
            return "only streams have it, and this is a queue";
        }
        return switch (name) {
            case PRIORITY ->
                FieldTableCodec.isInteger(value)
                        ? ""
                        : "\"expected integer, got " + FieldTableCodec.typeName(value) + "\"";
            case CANCEL_ON_FAILOVER ->
                value instanceof Boolean ? "" : "{unacceptable_type," + FieldTableCodec.typeName(value) + "}";
            case CREDIT -> "there is no credit for single consumers; limit their deliveries with basic.qos";
            default -> "";
        };
    }
}
