package io.leveret.model.view;

import io.leveret.model.definition.ParameterExtension;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyKey.Trait;
import io.leveret.model.view.RabbitMqWarnings.Subject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks the runtime parameters of an export for RabbitMQ, except operator policies. Not thread-safe. */
final class RabbitMqParameterCheck {
    private static final String SHOVEL = "shovel";
    private static final String UPSTREAM = "federation-upstream";

    /** The only consumer arguments that RabbitMQ accepts in a shovel. */
    private static final Set<String> CONSUMER_ARGUMENTS =
            Set.of("x-priority", "x-cancel-on-ha-failover", "x-stream-offset");

    private final DefinitionsView definitions;
    private final RabbitMqWarnings warnings;

    RabbitMqParameterCheck(DefinitionsView definitions, RabbitMqWarnings warnings) {
        this.definitions = definitions;
        this.warnings = warnings;
    }

    void run() {
        Map<String, Long> queuesByVhost = definitions.queues().stream()
                .collect(Collectors.groupingBy(
                        queue -> Objects.requireNonNullElse(queue.vhost(), ""), Collectors.counting()));
        for (ParameterView parameter : definitions.parameters()) {
            Subject subject = new Subject(parameter.component(), parameter.name(), parameter.vhost());
            Object value = parameter.value();
            switch (parameter.component()) {
                case SHOVEL -> checkShovel(subject, asMap(value));
                case UPSTREAM, UPSTREAM + "-set" -> checkUpstream(subject, value);
                case "vhost-limits" ->
                    checkQueueLimit(parameter.vhost(), asMap(value), queuesByVhost.getOrDefault(parameter.vhost(), 0L));
                case "imported_definition_hash_value" -> {
                    if (!(value instanceof String)) {
                        warnings.addRefusal(subject, "a value that is not a string", "Remove the parameter");
                    }
                }
                default -> {}
            }
        }
    }

    private void checkShovel(Subject subject, Map<?, ?> shovel) {
        warnings.addMissingPlugin(subject, "rabbitmq_shovel");
        checkExtensions(subject, SHOVEL, shovel);
        if ("local".equals(shovel.get("src-protocol")) || "local".equals(shovel.get("dest-protocol"))) {
            warnings.addRefusal(subject, "the protocol local", "Use amqp091");
        }
        for (String key : List.of("src-delete-after", "delete-after")) {
            if (shovel.get(key) instanceof Double count) {
                warnings.addRefusal(subject, key + " " + count, "Write " + count.longValue());
            }
        }
        for (String key : List.of("src-queue-args", "dest-queue-args")) {
            checkArguments(
                    subject,
                    key,
                    shovel,
                    (name, value) -> isQueueArgumentAccepted(name),
                    "Remove that, and declare the queue beforehand");
        }
        checkArguments(
                subject,
                "src-consumer-args",
                shovel,
                (name, value) -> value != null && CONSUMER_ARGUMENTS.contains(name),
                "Remove that");
    }

    private void checkArguments(
            Subject subject,
            String key,
            Map<?, ?> shovel,
            BiPredicate<String, @Nullable Object> isAccepted,
            String remedy) {
        String refused = asMap(shovel.get(key)).entrySet().stream()
                .filter(argument -> !isAccepted.test(String.valueOf(argument.getKey()), argument.getValue()))
                .map(argument -> String.valueOf(argument.getKey()))
                .sorted()
                .collect(Collectors.joining(", "));
        if (!refused.isEmpty()) {
            warnings.addRefusal(subject, refused + " in " + key, remedy);
        }
    }

    private static boolean isQueueArgumentAccepted(String name) {
        PolicyKey key = PolicyKey.ofArgument(name);
        return key == null
                ? name.equals(PolicyKey.STREAM_FILTER_SIZE_BYTES.argument())
                : !key.has(Trait.EXTENSION) && !key.has(Trait.NOT_IN_SHOVELS);
    }

    private void checkUpstream(Subject subject, Object value) {
        warnings.addMissingPlugin(subject, "rabbitmq_federation");
        for (Object upstream : value instanceof List<?> set ? set : List.of(value)) {
            checkExtensions(subject, UPSTREAM, asMap(upstream));
        }
    }

    private void checkExtensions(Subject subject, String component, Map<?, ?> value) {
        for (Object key : value.keySet()) {
            ParameterExtension.of(component, String.valueOf(key))
                    .ifPresent(extension -> warnings.addRefusal(subject, extension.key(), extension.remedy()));
        }
    }

    /** A limit that was lowered later leaves the existing queues alone. */
    private void checkQueueLimit(String vhost, Map<?, ?> limits, long queues) {
        if (limits.get("max-queues") instanceof Number max && max.longValue() >= 0 && max.longValue() < queues) {
            warnings.add(
                    new Subject("vhost", vhost, null),
                    "skips the queues beyond max-queues " + max + " without an error. Raise the limit to " + queues
                            + " for the import.");
        }
    }

    private static Map<?, ?> asMap(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }
}
